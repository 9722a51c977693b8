/**
 * Carries messages between the nodes of a `SimulatedWorld`. A `MessageLink` decides on loss and delay; this class
 * schedules the arrivals and records each message. As a further fault it replays old replies, to catch a node that
 * mistakes one for the answer to a current request or election.
 */

import { STILL_IN_FLIGHT } from '../../history/trial-records.ts';
import { below, chance, type Draw, draws, scaleToRange } from '../../runtime/draw.ts';
import type { PeerFrame } from '../hosted-node.ts';
import { summarizeFrame } from '../message-content.ts';
import { type FirstMatch, type MessageFilter, MessageFilters, type RemoveFilter } from '../message-filters.ts';
import { MessageLink } from '../message-link.ts';
import type { LinkCounts, NodeId } from '../world.ts';
import type { SimulatedIncarnation, SimulatedNode } from './node.ts';
import type { SimulatorState } from './state.ts';
import { EVENT } from './trace.ts';

export interface SimulatedMessage {
  readonly link: MessageLink;
  readonly from: SimulatedNode;
  /** Number of the message on its link. */
  readonly number: number;
  readonly connection: number;
  frame: PeerFrame;
  /** The frame as it was sent, if each arrival gets a copy of its own. */
  readonly text: string | null;
  readonly sentAt: number;
  readonly id: number;
}

/**
 * For each sender and type, keep the earliest and latest replies for replay. A restarted node reuses the earliest ones'
 * numbers.
 */
const FIRST_REPLIES = 2;
const OLD_REPLIES_MAX = 5;
const TYPES_MAX = 32;
/** The keys of a replay's seeded draws. Changing one changes traces. */
const DRAW_KEY = { isReplayed: 0, delay: 1, choice: 2 };
/**
 * A request triggers a replay with probability `oldRepliesPpm` divided by this; a campaign uses the full rate for each
 * reply.
 */
const REQUEST_REPLAY_DIVISOR = 8;
/** Replays are spread over this many network latencies, so that some interleave with the campaign's real replies. */
const OLD_REPLY_LATENCIES = 4;

export class MessageTransport {
  private readonly state: SimulatorState;
  private readonly links: MessageLink[] = [];
  private readonly filters = new MessageFilters();
  private messages = 0;
  /** The replies that have arrived, indexed by receiver, sender and type. */
  private readonly replies: readonly (readonly Map<string, SimulatedMessage[]>[])[];
  private readonly replyDraw: Draw;
  private replayDraws = 0;

  constructor(state: SimulatorState) {
    this.state = state;
    for (const from of state.nodes)
      for (const to of state.nodes) this.links.push(new MessageLink(from.id, to.id, state.seed, frameBytes));
    this.replies = state.nodes.map(() => state.nodes.map(() => new Map()));
    this.replyDraw = draws(state.seed, 'simulator.old replies');
  }

  link(from: SimulatedNode, to: SimulatedNode): MessageLink {
    return this.links[from.index * this.state.nodes.length + to.index] as MessageLink;
  }

  counts(): LinkCounts[] {
    return this.links.filter((link) => link.from !== link.to).map((link) => link.counts());
  }

  unclog(): void {
    for (const link of this.links) link.unclog();
  }

  addFilter(filter: MessageFilter, onFirstMatch: (match: FirstMatch) => void): RemoveFilter {
    const { state, filters } = this;
    const remove = filters.add(filter, onFirstMatch);
    state.conditions.noteFilterChange(true, state.now);
    return (done) => {
      const counts = remove(state.now);
      state.conditions.noteFilterChange(!filters.isEmpty, state.now);
      state.after(0, () => done(counts));
    };
  }

  send(sender: SimulatedIncarnation, to: NodeId, frame: PeerFrame): void {
    const { state } = this;
    const from = sender.node;
    const target = state.find(to);
    if (target === undefined) return;
    state.watch?.onSend?.(from, target, frame);
    const link = this.link(from, target);
    const number = link.sent;
    link.decideDelivery(state.now, state.network, frame);
    const id = this.messages++;
    const isLost = link.firstArrival < 0;
    if (isLost) {
      if (state.options.recordMessages)
        this.record(link, frame, state.now, null, id, { loss: link.loss, lostAt: state.now });
      return;
    }
    const text = state.options.frames === 'copy' ? JSON.stringify(frame) : null;
    if (state.network.oldMessagesPpm) this.answerWithOldMessage(from, target, state.network.oldMessagesPpm);
    else if (state.network.oldRepliesPpm > 0 && !frame.type.endsWith('-reply'))
      this.answerWithOldReply(from, target, frame);
    const { connection } = link;
    const message: SimulatedMessage = { link, from, number, connection, frame, text, sentAt: state.now, id };
    state.heap.push(link.firstArrival, EVENT.message, target.index, message);
    const isDuplicated = link.secondArrival >= 0;
    if (isDuplicated) state.heap.push(link.secondArrival, EVENT.message, target.index, { ...message });
  }

  /** Handles a message reaching the end of its link. Returns true if the node can receive it. */
  onArrival(node: SimulatedNode, message: SimulatedMessage): boolean {
    message.frame = frameAsSent(message);
    const { link, frame, sentAt, id } = message;
    const isLinkOpen = link.onArrival(message.number, message.connection);
    const arrived = isLinkOpen && node.up;
    if (arrived) {
      if (!this.filters.isEmpty && this.intercept(node, message)) return false;
      link.delivered++;
      const { oldMessagesPpm, oldRepliesPpm } = this.state.network;
      if (oldMessagesPpm || (oldRepliesPpm > 0 && frame.type.endsWith('-reply'))) this.keepForReplay(node, message);
    }
    if (this.state.options.recordMessages) {
      const lost = arrived
        ? null
        : { loss: isLinkOpen ? `${node.id} is ${node.state}` : 'link closed', lostAt: this.state.now };
      this.record(link, frame, sentAt, arrived ? this.state.now : null, id, lost);
    }
    return arrived;
  }

  /** Returns true if a filter has taken the message. */
  private intercept(node: SimulatedNode, message: SimulatedMessage): boolean {
    const { state } = this;
    const { link, frame, sentAt, id } = message;
    if (message.from === node) return false;
    return this.filters.intercept(frame.type, state.now, {
      lose: () => {
        if (state.options.recordMessages)
          this.record(link, frame, sentAt, null, id, { loss: 'dropped', lostAt: state.now });
      },
      release: () => {
        link.inFlight++;
        state.heap.push(state.now, EVENT.message, node.index, message);
      },
    });
  }

  /** Replays some of a node's earlier replies when it starts or wins a campaign. */
  replayOldReplies(node: SimulatedNode): void {
    const { state } = this;
    const { oldMessagesPpm, oldRepliesPpm, latencyNs } = state.network;
    const ppm = oldMessagesPpm || oldRepliesPpm;
    if (ppm === 0) return;
    for (const other of state.nodes)
      for (const replies of this.repliesTo(node, other).values())
        for (const reply of replies) {
          const drawIndex = this.replayDraws++;
          if (chance(this.replyDraw(drawIndex, DRAW_KEY.isReplayed), ppm))
            this.replay(node, reply, OLD_REPLY_LATENCIES * latencyNs.max);
        }
  }

  /**
   * When a node sends a request, sometimes replays an old reply of the matching type, which may arrive before the real
   * one.
   */
  private answerWithOldReply(node: SimulatedNode, other: SimulatedNode, request: PeerFrame): void {
    const { oldRepliesPpm, latencyNs } = this.state.network;
    const drawIndex = this.replayDraws++;
    if (!chance(this.replyDraw(drawIndex, DRAW_KEY.isReplayed), oldRepliesPpm / REQUEST_REPLAY_DIVISOR)) return;
    const replies = this.repliesTo(node, other).get(`${request.type}-reply`);
    const reply = replies?.[below(this.replyDraw(drawIndex, DRAW_KEY.choice), replies.length)];
    if (reply !== undefined) this.replay(node, reply, latencyNs.max);
  }

  /** For nodes whose replies cannot be told from requests: sometimes replays any old message of the other node. */
  private answerWithOldMessage(node: SimulatedNode, other: SimulatedNode, ppm: number): void {
    const drawIndex = this.replayDraws++;
    // A replayed request may cause a message to every node. Those must cause less than one replay in turn.
    if (!chance(this.replyDraw(drawIndex, DRAW_KEY.isReplayed), ppm / REQUEST_REPLAY_DIVISOR / this.state.nodes.length))
      return;
    const old = [...this.repliesTo(node, other).values()].flat();
    const message = old[below(this.replyDraw(drawIndex, DRAW_KEY.choice), old.length)];
    if (message !== undefined) this.replay(node, message, this.state.network.latencyNs.max);
  }

  private replay(node: SimulatedNode, reply: SimulatedMessage, withinNs: number): void {
    const { state } = this;
    const { link } = reply;
    link.inFlight++;
    link.duplicated++;
    state.markWorld('old-reply-again');
    const delay = scaleToRange({ min: 0, max: withinNs }, this.replyDraw(this.replayDraws, DRAW_KEY.delay));
    state.heap.push(state.now + delay, EVENT.message, node.index, { ...reply, connection: link.connection });
  }

  private repliesTo(node: SimulatedNode, from: SimulatedNode): Map<string, SimulatedMessage[]> {
    return this.replies[node.index]?.[from.index] as Map<string, SimulatedMessage[]>;
  }

  private keepForReplay(node: SimulatedNode, message: SimulatedMessage): void {
    const replies = this.repliesTo(node, message.from);
    const kind = message.frame.type;
    const kept = replies.get(kind);
    if (kept === undefined) {
      if (replies.size < TYPES_MAX) replies.set(kind, [message]);
    } else if (!kept.some(({ id }) => id === message.id)) {
      kept.push(message);
      if (kept.length > OLD_REPLIES_MAX) kept.splice(FIRST_REPLIES, 1);
    }
  }

  /** Records the messages still in flight when the world ends. */
  end(): void {
    const { state } = this;
    if (!state.options.recordMessages) return;
    this.filters.removeAll(state.now);
    for (const message of state.heap.listPending(EVENT.message) as SimulatedMessage[]) {
      const { link, sentAt, id } = message;
      this.record(link, frameAsSent(message), sentAt, null, id, {
        loss: STILL_IN_FLIGHT,
        lostAt: state.now,
      });
    }
  }

  private record(
    link: MessageLink,
    frame: PeerFrame,
    sentAt: number,
    arrivedAt: number | null,
    id: number,
    lost: { readonly loss: string | null; readonly lostAt: number } | null,
  ): void {
    const { from, to } = link;
    const { type, term } = frame;
    const detail = { ...summarizeFrame(frame), ...lost };
    this.state.observer.message({ id, from, to, type, term, sentAt, arrivedAt, detail });
  }
}

/** Bytes of a frame as it would travel on a socket: its JSON after a four-byte length. */
export function frameBytes(frame: PeerFrame): number {
  return JSON.stringify(frame).length + 4;
}

function frameAsSent({ frame, text }: SimulatedMessage): PeerFrame {
  return text === null ? frame : (JSON.parse(text) as PeerFrame);
}

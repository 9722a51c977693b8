/**
 * Carries messages between nodes: lets the link decide on loss and delay, schedules the arrivals, and records each
 * message.
 */

import { STILL_IN_FLIGHT } from '../../history/trial-records.ts';
import { below, chance, type Draw, draws } from '../../seed/draw.ts';
import type { PeerFrame } from '../hosted-node.ts';
import { summarizeFrame } from '../message-content.ts';
import type { LinkCounts, NodeId } from '../world.ts';
import type { Core } from './core.ts';
import { SimulatedLink, within } from './network.ts';
import type { Life, SimulatedNode } from './node.ts';
import { EVENT } from './trace.ts';

export interface Message {
  readonly link: SimulatedLink;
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
/**
 * A request triggers a replay with probability `oldRepliesPpm` divided by this; a campaign uses the full rate for each
 * reply.
 */
const REQUESTS_SPARED = 8;
/** Replays are spread over this many network latencies, so that some interleave with the campaign's real replies. */
const OLD_REPLY_LATENCIES = 4;

export class Carrier {
  private readonly core: Core;
  private readonly links: SimulatedLink[] = [];
  private messages = 0;
  /** The replies that have arrived, indexed by receiver, sender and type. */
  private readonly replies: readonly (readonly Map<string, Message[]>[])[];
  private readonly replyDraw: Draw;
  private repeated = 0;

  constructor(core: Core) {
    this.core = core;
    for (const from of core.nodes)
      for (const to of core.nodes) this.links.push(new SimulatedLink(from.id, to.id, core.seed));
    this.replies = core.nodes.map(() => core.nodes.map(() => new Map()));
    this.replyDraw = draws(core.seed, 'simulator.old replies');
  }

  link(from: SimulatedNode, to: SimulatedNode): SimulatedLink {
    return this.links[from.index * this.core.nodes.length + to.index] as SimulatedLink;
  }

  counts(): LinkCounts[] {
    return this.links.filter((link) => link.from !== link.to).map((link) => link.counts());
  }

  unclog(): void {
    for (const link of this.links) link.unclog();
  }

  send(life: Life, to: NodeId, frame: PeerFrame): void {
    const { core } = this;
    const from = life.node;
    const target = core.find(to);
    if (target === undefined) return;
    core.watch?.onSend?.(from, target, frame);
    const link = this.link(from, target);
    const number = link.sent;
    link.decide(core.now, core.network, frame);
    const id = this.messages++;
    if (link.firstArrival < 0) {
      if (core.options.recordMessages)
        this.record(link, frame, core.now, null, id, { loss: link.loss, lostAt: core.now });
      return;
    }
    const text = core.options.frames === 'copy' ? JSON.stringify(frame) : null;
    if (core.network.oldMessagesPpm) this.answerWithOldMessage(from, target, core.network.oldMessagesPpm);
    else if (core.network.oldRepliesPpm > 0 && !frame.type.endsWith('-reply'))
      this.answerWithOldReply(from, target, frame);
    const { connection } = link;
    const message: Message = { link, from, number, connection, frame, text, sentAt: core.now, id };
    core.heap.push(link.firstArrival, EVENT.message, target.index, message);
    if (link.secondArrival >= 0) core.heap.push(link.secondArrival, EVENT.message, target.index, { ...message });
  }

  /** Handles a message reaching the end of its link. Returns true if the node can receive it. */
  arrive(node: SimulatedNode, message: Message): boolean {
    message.frame = frameAsSent(message);
    const { link, frame, sentAt, id } = message;
    const open = link.arrive(message.number, message.connection);
    const arrived = open && node.up;
    if (arrived) {
      link.delivered++;
      const { oldMessagesPpm, oldRepliesPpm } = this.core.network;
      if (oldMessagesPpm || (oldRepliesPpm > 0 && frame.type.endsWith('-reply'))) this.remember(node, message);
    }
    if (this.core.options.recordMessages) {
      const lost = arrived
        ? null
        : { loss: open ? `${node.id} is ${node.state}` : 'link closed', lostAt: this.core.now };
      this.record(link, frame, sentAt, arrived ? this.core.now : null, id, lost);
    }
    return arrived;
  }

  /** Replays some of a node's earlier replies when it starts or wins a campaign. */
  repeatOldReplies(node: SimulatedNode): void {
    const { core } = this;
    const { oldMessagesPpm, oldRepliesPpm, latencyNs } = core.network;
    const ppm = oldMessagesPpm || oldRepliesPpm;
    if (ppm === 0) return;
    for (const other of core.nodes)
      for (const replies of this.repliesTo(node, other).values())
        for (const reply of replies) {
          const which = this.repeated++;
          if (chance(this.replyDraw(which, 0), ppm)) this.repeat(node, reply, OLD_REPLY_LATENCIES * latencyNs.max);
        }
  }

  /**
   * When a node sends a request, sometimes replays an old reply of the matching type, which may arrive before the real
   * one.
   */
  private answerWithOldReply(node: SimulatedNode, other: SimulatedNode, request: PeerFrame): void {
    const { oldRepliesPpm, latencyNs } = this.core.network;
    const which = this.repeated++;
    if (!chance(this.replyDraw(which, 0), oldRepliesPpm / REQUESTS_SPARED)) return;
    const replies = this.repliesTo(node, other).get(`${request.type}-reply`);
    const reply = replies?.[below(this.replyDraw(which, 2), replies.length)];
    if (reply !== undefined) this.repeat(node, reply, latencyNs.max);
  }

  /** The same where replies cannot be told from requests: replays any old message of the other node. */
  private answerWithOldMessage(node: SimulatedNode, other: SimulatedNode, ppm: number): void {
    const which = this.repeated++;
    // A replayed request may cause a message to every node. Those must cause less than one replay in turn.
    if (!chance(this.replyDraw(which, 0), ppm / REQUESTS_SPARED / this.core.nodes.length)) return;
    const old = [...this.repliesTo(node, other).values()].flat();
    const message = old[below(this.replyDraw(which, 2), old.length)];
    if (message !== undefined) this.repeat(node, message, this.core.network.latencyNs.max);
  }

  private repeat(node: SimulatedNode, reply: Message, withinNs: number): void {
    const { core } = this;
    const { link } = reply;
    link.inFlight++;
    link.duplicated++;
    core.reached('old-reply-again');
    const delay = within({ min: 0, max: withinNs }, this.replyDraw(this.repeated, 1));
    core.heap.push(core.now + delay, EVENT.message, node.index, { ...reply, connection: link.connection });
  }

  private repliesTo(node: SimulatedNode, from: SimulatedNode): Map<string, Message[]> {
    return this.replies[node.index]?.[from.index] as Map<string, Message[]>;
  }

  private remember(node: SimulatedNode, message: Message): void {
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
    const { core } = this;
    if (!core.options.recordMessages) return;
    for (const message of core.heap.waiting(EVENT.message) as Message[]) {
      const { link, sentAt, id } = message;
      this.record(link, frameAsSent(message), sentAt, null, id, {
        loss: STILL_IN_FLIGHT,
        lostAt: core.now,
      });
    }
  }

  private record(
    link: SimulatedLink,
    frame: PeerFrame,
    sentAt: number,
    arrivedAt: number | null,
    id: number,
    lost: { readonly loss: string | null; readonly lostAt: number } | null,
  ): void {
    const { from, to } = link;
    const { type, term } = frame;
    const detail = { ...summarizeFrame(frame), ...lost };
    this.core.observer.message({ id, from, to, type, term, sentAt, arrivedAt, detail });
  }
}

function frameAsSent({ frame, text }: Message): PeerFrame {
  return text === null ? frame : (JSON.parse(text) as PeerFrame);
}

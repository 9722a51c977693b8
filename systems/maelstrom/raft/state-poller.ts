/**
 * Polls a simulated Maelstrom node for its Raft state (`--set raft-state=true`), by sending it a `raft_state` request
 * after each input, and after output that it wrote by itself.
 *
 * Raft's rules compare the states of all nodes, so none may be out of date. The node's output is therefore held until
 * it has reported the state that follows it, and its next input waits too.
 */

import type { Json } from '../../../history/operation.ts';
import type { NodeId } from '../../../world/world.ts';
import type { RaftReport } from '../../define/hosted/node.ts';
import { findMistakeInStatus } from '../../define/raft/status-mistakes.ts';
import { excerpt, type MessageBody, parseMessage } from '../message.ts';
import { normalizeName } from './parser.ts';

export interface StatePollerListener {
  /** Writes to the program. */
  writeLine(line: string): void;
  /** Passes on a line that the program has written. */
  forwardLine(line: string): void;
  onState(report: RaftReport): void;
  onMistake(mistake: string): void;
}

/** The sender of the polls. Its number is far above those of the workload's clients. */
const POLLER_CLIENT = 'c999999';
const FIELD_ALIASES: { readonly [plain: string]: keyof RaftReport } = {
  role: 'role',
  state: 'role',
  term: 'term',
  currentterm: 'term',
  vote: 'vote',
  votedfor: 'vote',
  log: 'log',
  commitindex: 'commitIndex',
  firstindex: 'firstIndex',
};

export class StatePoller {
  /** How many polls the node has answered. */
  replyCount = 0;
  readonly #node: NodeId;
  readonly #nodes: readonly NodeId[];
  readonly #listener: StatePollerListener;
  readonly #inputs: string[] = [];
  /** Held output. The reply to the open poll releases only what was written before that poll. */
  #outputBeforePoll: string[] = [];
  #outputSincePoll: string[] = [];
  /** 'working' while the node handles an input, and 'asked' while a poll is open. */
  #phase: 'idle' | 'working' | 'asked' = 'idle';

  constructor(node: NodeId, nodes: readonly NodeId[], listener: StatePollerListener) {
    this.#node = node;
    this.#nodes = nodes;
    this.#listener = listener;
    this.#poll();
  }

  sendLine(line: string): void {
    this.#inputs.push(line);
    this.#sendNextInput();
  }

  onOutputLine(line: string): void {
    // Only possible replies to a poll are parsed. A string stands for any other line, or for a parse error.
    const message = line.includes(POLLER_CLIENT) ? parseMessage(line) : '';
    if (typeof message === 'string' || message.dest !== POLLER_CLIENT) this.#outputSincePoll.push(line);
    else if (this.#phase === 'asked') this.#onStateReply(message.body);
  }

  /** Called when the program has run until it blocks. */
  onIdle(): void {
    if (this.#phase === 'working' || (this.#phase === 'idle' && this.#outputSincePoll.length > 0)) this.#poll();
    else this.#sendNextInput();
  }

  #sendNextInput(): void {
    const line = this.#phase === 'idle' ? this.#inputs.shift() : undefined;
    if (line === undefined) return;
    this.#phase = 'working';
    this.#listener.writeLine(line);
  }

  #poll(): void {
    this.#phase = 'asked';
    this.#outputBeforePoll = this.#outputSincePoll;
    this.#outputSincePoll = [];
    const body = { type: 'raft_state', msg_id: this.replyCount + 1 };
    this.#listener.writeLine(JSON.stringify({ src: POLLER_CLIENT, dest: this.#node, body }));
  }

  #onStateReply(body: MessageBody): void {
    const report = parseReport(body);
    const mistake =
      body.type === 'raft_state_ok'
        ? findMistakeInStatus(report, true, this.#nodes)
        : `it answered ${excerpt(JSON.stringify(body))}`;
    if (mistake !== null) {
      this.#listener.onMistake(mistake.replace(/ \(if this is not Raft.*/, ''));
      return;
    }
    this.replyCount++;
    this.#phase = 'idle';
    this.#listener.onState(report);
    for (const line of this.#outputBeforePoll.splice(0)) this.#listener.forwardLine(line);
  }
}

/**
 * Takes the fields in any spelling. Go leaves out what is empty, and writes "" for no vote and null for an empty list.
 */
function parseReport(body: MessageBody): RaftReport {
  const fields: { [name: string]: unknown } = { term: 0, commitIndex: 0 };
  for (const name in body) fields[FIELD_ALIASES[normalizeName(name)] ?? name] = body[name];
  const { role, vote, log } = fields;
  return {
    ...fields,
    role: typeof role === 'string' ? role.toLowerCase() : role,
    vote: vote || null,
    ...(log !== undefined && { log: Array.isArray(log) ? log.map(normalizeEntry) : (log ?? []) }),
  } as RaftReport;
}

function normalizeEntry(entry: Json): Json {
  if (typeof entry !== 'object' || entry === null || 'term' in entry) return entry;
  return Object.fromEntries(Object.entries(entry).map(([name, field]) => [normalizeName(name), field]));
}

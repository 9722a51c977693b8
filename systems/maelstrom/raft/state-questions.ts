/**
 * Asks a simulated node for its Raft state after everything that it hears or says. The rules compare the states of all
 * nodes, so none may be out of date: a node's messages wait until its state is known, and so does its next input.
 */

import type { Json } from '../../../history/operation.ts';
import type { NodeId } from '../../../world/world.ts';
import type { RaftReport } from '../../define/hosted/node.ts';
import { findMistakeInStatus } from '../../define/raft/status-mistakes.ts';
import { type Body, excerpt, parseMessage } from '../message.ts';
import { plainName } from './names.ts';

export interface StateListener {
  /** Writes to the program. */
  say(line: string): void;
  /** Passes on a line that the program has written. */
  pass(line: string): void;
  shown(report: RaftReport): void;
  mistaken(mistake: string): void;
}

const ASKER = 'c999999';
const FIELDS: { readonly [plain: string]: keyof RaftReport } = {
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

export class StateQuestions {
  /** How many questions it has answered. */
  answered = 0;
  readonly #node: NodeId;
  readonly #nodes: readonly NodeId[];
  readonly #listener: StateListener;
  readonly #inputs: string[] = [];
  /** What it wrote before the open question, and since. */
  #covered: string[] = [];
  #uncovered: string[] = [];
  #phase: 'idle' | 'working' | 'asked' = 'idle';

  constructor(node: NodeId, nodes: readonly NodeId[], listener: StateListener) {
    this.#node = node;
    this.#nodes = nodes;
    this.#listener = listener;
    this.#ask();
  }

  sendLine(line: string): void {
    this.#inputs.push(line);
    this.#giveInput();
  }

  heard(line: string): void {
    const message = line.includes(ASKER) ? parseMessage(line) : '';
    if (typeof message === 'string' || message.dest !== ASKER) this.#uncovered.push(line);
    else if (this.#phase === 'asked') this.#takeAnswer(message.body);
  }

  stepped(): void {
    if (this.#phase === 'working' || (this.#phase === 'idle' && this.#uncovered.length > 0)) this.#ask();
    else this.#giveInput();
  }

  #giveInput(): void {
    const line = this.#phase === 'idle' ? this.#inputs.shift() : undefined;
    if (line === undefined) return;
    this.#phase = 'working';
    this.#listener.say(line);
  }

  #ask(): void {
    this.#phase = 'asked';
    this.#covered = this.#uncovered;
    this.#uncovered = [];
    const body = { type: 'raft_state', msg_id: this.answered + 1 };
    this.#listener.say(JSON.stringify({ src: ASKER, dest: this.#node, body }));
  }

  #takeAnswer(body: Body): void {
    const report = reportIn(body);
    const mistake =
      body.type === 'raft_state_ok'
        ? findMistakeInStatus(report, true, this.#nodes)
        : `it answered ${excerpt(JSON.stringify(body))}`;
    if (mistake !== null) {
      this.#listener.mistaken(mistake.replace(/ \(if this is not Raft.*/, ''));
      return;
    }
    this.answered++;
    this.#phase = 'idle';
    this.#listener.shown(report);
    for (const line of this.#covered.splice(0)) this.#listener.pass(line);
  }
}

/**
 * Takes the fields in any spelling. Go leaves out what is empty, and writes "" for no vote and null for an empty list.
 */
function reportIn(body: Body): RaftReport {
  const fields: { [name: string]: unknown } = { term: 0, commitIndex: 0 };
  for (const name in body) fields[FIELDS[plainName(name)] ?? name] = body[name];
  const { role, vote, log } = fields;
  return {
    ...fields,
    role: typeof role === 'string' ? role.toLowerCase() : role,
    vote: vote || null,
    ...(log !== undefined && { log: Array.isArray(log) ? log.map(entryOf) : (log ?? []) }),
  } as RaftReport;
}

function entryOf(entry: Json): Json {
  if (typeof entry !== 'object' || entry === null || 'term' in entry) return entry;
  return Object.fromEntries(Object.entries(entry).map(([name, field]) => [plainName(name), field]));
}

/** Two models as a user would write them, without hints, and a simulated store for each. `peer.go` has the same two. */

import type { Model } from '../../../checker/porcupine-ts/src/model.ts';

/** Draws an integer from 0 up to, but not including, `bound`. */
export type Draw = (bound: number) => number;
export type Request<Change> = { readonly f: 'read' } | { readonly f: 'change'; readonly value: Change };
export type Answer = readonly number[] | number | null;

export interface Subject<State, Change>
  extends Pick<Model<State, Request<Change>, Answer>, 'name' | 'init' | 'step' | 'key'> {
  equal(a: State, b: State): boolean;
  drawRequest(draw: Draw, id: number, state: State): Request<Change>;
  /** What a correct store answers; undefined if it refuses. */
  answer(state: State, request: Request<Change>): Answer | undefined;
}

interface Stream {
  readonly tail: number;
  readonly hash: number;
  readonly token: string;
}

interface Append {
  readonly records: number;
  readonly body: number;
  readonly at?: number;
  readonly token?: string;
  readonly fence?: string;
}

const canAppend = (state: Stream, { at = state.tail, token = state.token }: Append): boolean =>
  at === state.tail && token === state.token;

/** An append may name the expected tail or a fencing token. A read returns the tail and a hash of the contents. */
export const stream: Subject<Stream, Append> = {
  name: 'stream',
  init: () => ({ tail: 0, hash: 0, token: '' }),
  key: ({ tail, hash, token }) => `${tail} ${hash} ${token}`,
  equal: (a, b) => a.tail === b.tail && a.hash === b.hash && a.token === b.token,
  step(state, request, answer) {
    if (request.f === 'read')
      return !Array.isArray(answer) || (answer[0] === state.tail && answer[1] === state.hash) ? state : undefined;
    const { value } = request;
    if (!canAppend(state, value)) return answer === undefined ? state : undefined;
    const tail = state.tail + value.records;
    if (answer !== undefined && answer !== tail) return undefined;
    return { tail, hash: (state.hash * 1009 + value.body) % 2147483647, token: value.fence ?? state.token };
  },
  drawRequest(draw, id, { tail, token }) {
    const guard = [{}, {}, { at: tail }, { token }, { fence: `t${id}` }][draw(5)];
    return draw(2) ? { f: 'read' } : { f: 'change', value: { records: 1 + draw(4), body: id, ...guard } };
  },
  answer(state, request) {
    if (request.f === 'read') return [state.tail, state.hash];
    return canAppend(state, request.value) ? state.tail + request.value.records : undefined;
  },
};

interface Transfer {
  readonly from: number;
  readonly to: number;
  readonly amount: number;
}

/** Five accounts. A read returns all balances. */
export const accounts: Subject<readonly number[], Transfer> = {
  name: 'accounts',
  init: () => [1000, 1000, 1000, 1000, 1000],
  key: (balances) => balances.join(),
  equal: (a, b) => a.every((balance, at) => balance === b[at]),
  step(balances, request, answer) {
    if (request.f === 'read')
      return !Array.isArray(answer) || balances.every((balance, at) => balance === answer[at]) ? balances : undefined;
    const { from, to, amount } = request.value;
    const next = [...balances];
    next[from] = (next[from] ?? 0) - amount;
    next[to] = (next[to] ?? 0) + amount;
    return next;
  },
  drawRequest(draw) {
    const from = draw(5);
    return draw(2) ? { f: 'read' } : { f: 'change', value: { from, to: (from + 1 + draw(4)) % 5, amount: 5 } };
  },
  answer: (balances, { f }) => (f === 'read' ? balances : null),
};

export const SUBJECTS: Readonly<Record<'stream' | 'accounts', Subject<unknown, unknown>>> = { stream, accounts };

/** Histories of a store whose leader orders all writes, and whose reads come from replicas that lag behind it. */

import { createRandom } from '../../../checker/isolation/test/random-histories.ts';
import type { Json, Operation } from '../../../history/operation.ts';

export interface LaggingStoreOptions {
  readonly operations: number;
  readonly clients: number;
  readonly keys: number;
  /** How many different values are written; 0 for unique ones. */
  readonly values: number;
  /** By how many writes a replica may lag. */
  readonly lag: number;
  /**
   * What a client's replica has applied before it answers: everything that the client saw or wrote, only what it read,
   * and so on.
   */
  readonly waitsFor: 'session' | 'reads' | 'writes' | 'nothing';
  /** One in this many writes times out. */
  readonly timeouts: number;
}

export function buildLaggingHistory(seed: number, store: LaggingStoreOptions): Operation[] {
  const draw = createRandom(seed);
  const states: Json[][] = [Array(store.keys).fill(null)];
  const clients = Array.from({ length: store.clients }, (_, process) => ({ process, floor: 0, freeAt: 0 }));
  const operations: Omit<Operation, 'index'>[] = [];
  for (let now = 100; operations.length < store.operations; now += 10) {
    const client = clients[draw(clients.length)];
    if (client === undefined || client.freeAt >= now) continue;
    const key = draw(store.keys);
    const f = ['write', 'cas'][draw(4)] ?? 'read';
    const invokedAt = Math.max(client.freeAt + 1, now - draw(10 * store.clients));
    client.freeAt = now + draw(10 * store.clients);
    const { process, freeAt: completedAt } = client;
    const call = { process, f, key: `k${key}`, invokedAt, completedAt, error: null, node: null };
    if (f === 'read') {
      const at = Math.max(client.floor, states.length - 1 - draw(store.lag + 1));
      if (store.waitsFor === 'session' || store.waitsFor === 'reads') client.floor = at;
      operations.push({ ...call, value: null, result: states[at]?.[key] ?? null, outcome: 'ok' });
      continue;
    }
    const state = states.at(-1) ?? [];
    const written = store.values === 0 ? now : draw(store.values);
    const expected = store.values === 0 ? (states.at(-1 - draw(3))?.[key] ?? null) : draw(store.values);
    const matches = f === 'write' || expected === state[key];
    const isLost = draw(store.timeouts) === 0;
    if (matches && !(isLost && draw(2) === 0)) {
      states.push(state.with(key, written));
      if (store.waitsFor !== 'nothing' && (store.waitsFor !== 'reads' || f === 'cas')) client.floor = states.length - 1;
    }
    const outcome = isLost ? 'info' : matches ? 'ok' : 'fail';
    operations.push({ ...call, value: f === 'cas' ? [expected, written] : written, result: null, outcome });
    if (isLost) client.process += store.clients;
  }
  return operations.sort((a, b) => a.invokedAt - b.invokedAt).map((one, index) => ({ ...one, index }));
}

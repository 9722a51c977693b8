/** A collection that loses its backlog, while timed-out requests could have taken some of it. */

import { expect, it } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { queue } from '../../../workload/queue.ts';
import type { KnownWorkload } from '../../../workload/registry.ts';
import { listIn } from '../../self-test/store/data-types.ts';
import { runThroughOutages } from './outage.ts';
import type { StoreStateMachine } from './stores.ts';

const growing: KnownWorkload = {
  ...queue,
  next: ({ draw, key, unique }) =>
    draw(4) === 0 ? { f: 'dequeue', key: key() } : { f: 'enqueue', key: key(), value: (unique('') * 7919) % 10_007 },
};

const insertSorted = (held: readonly Json[], value: Json) => [...held, value].sort((a, b) => Number(a) - Number(b));

it.each<[string, typeof insertSorted]>([
  ['queue', (held, value) => [...held, value]],
  ['stack', (held, value) => [value, ...held]],
  ['priority-queue', insertSorted],
  ['unordered-queue', insertSorted],
])('%s passes with its backlog, and is a violation without', async (model, insert) => {
  const named = (one: Operation) => (model === 'stack' ? { ...one, f: one.f === 'enqueue' ? 'push' : 'pop' } : one);
  for (let seed = 0; seed < 6; seed++) {
    const loses = seed % 2 === 1;
    const store: StoreStateMachine = (state, request) => {
      const { f, value, index } = request as Operation;
      // One of these requests gets through, even in an outage.
      const held = loses && index >= 450 && index < 550 ? [] : listIn(state);
      return f === 'enqueue' ? [insert(held, value), null] : [held.slice(1), held[0] ?? null];
    };
    const outage = { seed, operations: 600, timeouts: [20, 60, 200][seed % 3] as number, clients: 8, flaw: null };
    const history = runThroughOutages(growing, store, outage).map(named);
    const { outcome, anomalies } = await judge(history, { model, stepsMax: 300_000 });
    expect({ seed, outcome }).toEqual({ seed, outcome: loses ? 'violation' : 'pass' });
    for (const { core } of anomalies) {
      const alone = history.filter(
        ({ index, f, outcome }) => core.includes(index) || (outcome === 'info' && (f === 'pop' || f === 'dequeue')),
      );
      expect((await judge(alone, { model })).outcome).toBe('violation');
    }
  }
});

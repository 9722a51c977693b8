/** Trials of a change feed whose client keeps a stream open, and has one flaw or mistake. */

import { expect, it } from 'vitest';
import type { Json } from '../../../history/operation.ts';
import { defineSystem } from '../../../systems/define/system.ts';
import { runVirtualStore } from '../virtual-store.ts';

type Event = [revision: number, key: string, value: Json];

/** Flaws wait until the preflight is over. */
const FLAWED_FROM = 60;

function defineFeed(habit: string, leaderOnly: boolean) {
  const log: Event[] = [];
  // More than one try through each node takes.
  let refusalsLeft = 20;
  const change = (key: string, value: Json): void => void log.push([log.length + 1, key, value]);
  const isOld = (from: string, to: string): boolean =>
    log.length > FLAWED_FROM && log.slice(0, -FLAWED_FROM / 2).some(([, key]) => key >= from && key < to);
  return defineSystem({
    name: 'feed',
    nodes: 3,
    leaderOnly,
    command: () => ['true'],
    client({ id }) {
      let stream = { from: '', after: -1, sent: 0, openedAt: 0 };
      const collect = (from: string, to: string, after: number): Json => {
        const compacted = habit === 'compacts' ? Math.max(0, log.length - 20) : 0;
        if (after < compacted) return { compacted };
        if (stream.from !== from || stream.after !== after) {
          stream = {
            from,
            after,
            sent: habit === 'starts-early' ? Math.max(0, after - 1) : after,
            openedAt: log.length,
          };
          // Events take a moment to arrive.
          return [];
        }
        if ((habit === 'n2-refuses-late' && id === 'n2') || (habit === 'starts-late' && refusalsLeft-- > 0)) {
          stream.after = -1;
          throw new Error('ask the leader');
        }
        const hasStopped =
          (habit === 'stops' && log.length > FLAWED_FROM) ||
          (habit === 'stops-on-n2' && id === 'n2' && log.length > FLAWED_FROM) ||
          (habit === 'old-streams-stop' && log.length > stream.openedAt + FLAWED_FROM);
        if (hasStopped || habit === 'silent') return [];
        const events = log
          .slice(stream.sent)
          .filter(
            ([, key]) => habit === 'any-key' || (key >= from && key < to) || (habit === 'with-end' && key === to),
          );
        if (habit !== 'keeps-buffer') stream.sent = Math.max(stream.sent, log.length);
        stream.after = events.at(-1)?.[0] ?? after;
        if (habit === 'n3-invents' && id === 'n3') return events.map(([revision, key]) => [revision, key, -7]);
        if (habit === 'objects') return events.map(([revision, key, value]) => ({ revision, key, value }));
        return habit === 'texts' ? events.map(([revision, key, value]) => [revision, key, String(value)]) : events;
      };
      return {
        write(key, value) {
          change(key, value);
          return habit === 'other-revision' ? { revision: log.length + 1000 } : 1;
        },
        delete: (key: string) => change(key, null),
        watch(from: string, to: string, after: number) {
          if (habit === 'n2-loses-history' && id === 'n2' && after === 0 && isOld(from, to))
            throw new Error('bad page');
          if (habit === 'only-n3' && id !== 'n3') throw new Error('ask n3');
          return habit === 'redis' ? 'OK' : collect(from, to, after);
        },
      };
    },
  });
}

async function runFeed(habit: string, leaderOnly = false) {
  const spec = { workload: 'watch', seed: 1, nodes: 3, clients: 9, faults: [], timeMs: 2000, ratePerSecond: 300 };
  return (await runVirtualStore({ ...spec, recoveryMs: 3000 }, defineFeed(habit, leaderOnly))).verdict;
}

it.each(['only-n3', 'n2-refuses-late'])('a feed that not every node serves must say so: %s', async (habit) => {
  expect((await runFeed(habit)).misunderstanding?.expected).toContain('every node to serve');
  // It is vacuous only because its nodes never talk to each other.
  expect(await runFeed(habit, true)).toMatchObject({ valid: true, outcome: 'vacuous', anomalies: [] });
});

it.each(['none', 'compacts', 'starts-late'])('a correct feed passes: %s', async (habit) => {
  const { outcome, reasons, anomalies } = await runFeed(habit);
  expect({ outcome, reasons, anomalies }).toEqual({ outcome: 'pass', reasons: [], anomalies: [] });
});

it.each(['stops', 'stops-on-n2', 'old-streams-stop'])('a feed that stays silent is a violation: %s', async (habit) => {
  const { outcome, anomalies } = await runFeed(habit);
  expect({ outcome, kind: anomalies[0]?.shape }).toEqual({ outcome: 'violation', kind: 'stalled-watch' });
});

it('a node that served watches in the preflight must serve the final ones', async () => {
  const { anomalies } = await runFeed('n2-loses-history');
  expect(anomalies).toMatchObject([{ shape: 'unreadable', facts: { nodes: ['n2'] } }]);
});

it.each(['starts-early', 'keeps-buffer', 'with-end', 'any-key', 'other-revision', 'n3-invents'])(
  'a wrong answer in the documented form is a violation: %s',
  async (habit) => expect((await runFeed(habit)).outcome).toBe('violation'),
);

it.each([
  ['silent', /to arrive/],
  ['redis', /a list of \[revision, key/],
  ['objects', /a list of \[revision, key/],
  ['texts', /as it was written/],
])("a client's mistake is broken in the preflight: %s", async (habit, expected) => {
  const { outcome, misunderstanding } = await runFeed(habit);
  expect({ outcome, expected: misunderstanding?.expected }).toEqual({
    outcome: 'broken',
    expected: expect.stringMatching(expected),
  });
});

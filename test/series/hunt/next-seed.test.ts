import { expect, it } from 'vitest';
import { HuntTally } from '../../../series/hunt/hunt-tally.ts';
import { findNextSeed, hashTarget, withoutDefaults } from '../../../series/hunt/next-seed.ts';
import type { HuntTarget } from '../../../series/hunt/target.ts';
import { buildSummary, tallySeeds } from '../summaries.ts';

it('the next hunt begins after every seed that ran or was stopped', () => {
  expect(findNextSeed(5, new HuntTally())).toBe(5);
  const tally = tallySeeds([9, 6].map((seed) => buildSummary('pass', { seed })));
  expect(findNextSeed(5, tally)).toBe(10);
  tally.stopped.push(12);
  expect(findNextSeed(5, tally)).toBe(13);
});

it('a hunt continues after a change of faults, size or order, or if it states a default', () => {
  expect(hashTarget({ options: { a: 1, b: 2 }, nodes: 5, faults: [] }, ['x', 'y'])).toBe(
    hashTarget({ options: { b: 2, a: 1 } }, ['y', 'x']),
  );
  const stated = { system: 'etcd', workload: 'register', expect: 'linearizable', options: { reads: 'linearizable' } };
  expect(hashTarget(withoutDefaults(stated), [])).toBe(hashTarget({ system: 'etcd' }, []));
});

it('a hunt continues under the key that an earlier release has stored', () => {
  expect(hashTarget({ system: 'etcd', options: { a: 1 }, workload: 'set' }, ['x'])).toBe(
    'a9d494eea00c3010832d452bf4c78d731ec1652164a88baec5efee4493abd8b4',
  );
});

it('a hunt of another target begins anew', () => {
  const targets: HuntTarget[] = [
    {},
    { system: 'etcd' },
    { options: { a: 1 } },
    { options: { a: 2 } },
    { workload: 'set' },
    { model: 'set' },
    { expect: 'sequential' },
  ];
  const keys = [...targets.map((target) => hashTarget(target, [])), hashTarget({}, ['no-dedupe'])];
  expect(new Set(keys).size).toBe(keys.length);
});

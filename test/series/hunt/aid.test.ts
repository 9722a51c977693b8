import { expect, it } from 'vitest';
import { huntBatch } from '../../../series/hunt/batch.ts';

it('a hunt does not credit a planted bug with what its aid alone breaks', async () => {
  const finds = async (bug: string) => {
    const task = { from: 1, count: 12, bugs: [bug], timeMs: 5000, invariants: true, stopAtFind: false };
    return (await huntBatch(task)).findings.map(({ seed, oracle }) => `${seed} ${oracle?.invariant}`);
  };
  const byAid = await finds('aid-of-leader-local-read');
  const byBug = await finds('leader-local-read');
  expect(byAid).not.toEqual([]);
  expect(byBug).not.toEqual([]);
  expect(byBug.filter((find) => byAid.includes(find))).toEqual([]);
});

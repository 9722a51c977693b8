import { expect, it } from 'vitest';
import { estimateTrialMs } from '../../../series/nightly/matrix.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { longestTrialMs } from '../../../trial/spec/time-limit.ts';

const asked = { target: 'all', order: ['n1', 'n2', 'n3'] };

/** Three kills of all nodes, with no time for an election between them. */
function specOf(fields: object, world = 'simulator') {
  const schedule = [5e8, 8.1e8, 11.2e8].map((at) => ({ kind: 'kill', at, durationNs: 3e8, asked, ...fields }));
  return parseSpec({ seed: 1, world, nodes: 3, ratePerSecond: 200, timeMs: 1500, schedule });
}

async function run(fields: object) {
  const { faults, operations } = (await simulateTrial(specOf(fields))).recording;
  const writes = operations.filter(({ f, outcome }) => f === 'write' && outcome === 'ok');
  const served = faults
    .slice(1)
    .map(({ startedAt }, at) =>
      writes.some((one) => one.invokedAt > faults[at]!.endedAt! && one.completedAt! < startedAt),
    );
  return { faults, served };
}

it('a fault that awaits service follows acknowledged writes, and the trial grows to hold it', async () => {
  expect((await run({})).served).toEqual([false, false]);
  const { faults, served } = await run({ awaitServiceNs: 10e9 });
  expect(served).toEqual([true, true]);
  for (const { startedAt, endedAt } of faults) expect(endedAt! - startedAt).toBeGreaterThanOrEqual(3e8);
});

it('the wait ends at its limit, if the clients no longer ask for service', async () => {
  const operations = Array.from({ length: 15 }, (_, client) => [client, 0]);
  const { faults } = (await simulateTrial(parseSpec({ ...specOf({ awaitServiceNs: 2e8 }), operations }))).recording;
  expect(faults[1]!.startedAt - faults[0]!.startedAt).toBe(3.1e8 + 2e8);
});

it('otherwise it goes on while the nodes answer nothing', async () => {
  expect((await run({ awaitServiceNs: 2e8 })).served).toEqual([true, true]);
});

it('an optional fault is left out when the time is up', async () => {
  expect((await run({ awaitServiceNs: 10e9, optional: true })).faults.length).toBeLessThan(3);
});

it('time limits and estimates allow for the waits', () => {
  const plain = specOf({}, 'processes');
  const waiting = specOf({ awaitServiceNs: 10e9 }, 'processes');
  expect(longestTrialMs(waiting) - longestTrialMs(plain)).toBe(3 * waiting.recoveryMs);
  expect(estimateTrialMs(waiting) - estimateTrialMs(plain)).toSatisfy((ms: number) => ms > 0 && ms < 30_000);
});

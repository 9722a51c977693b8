import { isDeepStrictEqual } from 'node:util';
import { expect, it } from 'vitest';
import { ordealDirectory } from '../../../../runtime/compiled.ts';
import { simulateTrial } from '../../../../trial/simulate.ts';
import { BUILT_IN_DEFINITIONS } from '../../../../trial/spec/definitions.ts';
import type { SpecInput } from '../../../../trial/spec/schema.ts';
import { nodesOf, parseSpec } from '../../../../trial/spec/spec.ts';
import { withFile } from '../../../../trial/spec/user-files.ts';
import type { TraceEvent } from '../../../../world/simulator/trace.ts';
import { describeFirstDifference } from '../../../../world/simulator/trace-difference.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';

const cannotSimulate = await lacksPtrace();
const LIGHT = { world: 'simulator', seed: 1, nodes: 3, timeMs: 3000, clients: 3, ratePerSecond: 20, keys: 1 };

/** Runs a seed twice, and returns its outcome. That depends on the machine, as its trace does. */
async function outcomeOfTwoRuns(given: Partial<SpecInput>): Promise<string> {
  const spec = parseSpec({ ...LIGHT, faults: ['partition', 'kill'], ...given });
  const run = async () => {
    const trace: TraceEvent[] = [];
    return { ...(await simulateTrial(spec, { trace: (event) => trace.push(event) })), trace };
  };
  const first = await run();
  const second = await run();
  expect(first.verdict.outcome, first.verdict.reasons.join()).not.toBe('broken');
  expect(first.faults).not.toEqual([]);
  expect(describeFirstDifference(first.trace, second.trace, nodesOf(spec))).toBeNull();
  expect(second.traceHash).toBe(first.traceHash);
  expect(second.batch()).toEqual(first.batch());
  expect(first.io?.total).toBeGreaterThan(0);
  expect(isDeepStrictEqual(second.io, first.io)).toBe(true);
  return first.verdict.outcome;
}

it.skipIf(cannotSimulate || lacks('etcd'))(
  'etcd repeats under faults, with its logs, and keeps its promise',
  async () => {
    expect(await outcomeOfTwoRuns({ system: 'etcd' })).not.toBe('violation');
  },
);

it.skipIf(cannotSimulate || lacks('redis-server'))('Redis with Sentinel repeats under faults', async () => {
  await outcomeOfTwoRuns({ system: 'redis' });
});

it.skipIf(cannotSimulate || lacks('nats-server'))('NATS repeats under faults', async () => {
  const system = `${ordealDirectory()}/examples/stores/nats.mjs`;
  await outcomeOfTwoRuns({ system, definitions: await withFile(BUILT_IN_DEFINITIONS, 'system', system) });
});

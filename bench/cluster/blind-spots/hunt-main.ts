/**
 * The program that edited-hunt.ts bundles. It simulates one trial of the built-in cluster for each seed from 1 to its
 * argument, stops at the first failure, and prints the result as JSON.
 */

import { createHash } from 'node:crypto';
import { hasReason } from '../../../history/reasons/reason.ts';
import { createHostedHunt } from '../../../series/hunt/planning/hosted.ts';
import { buildSeedSpec } from '../../../series/hunt/seed-spec.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { describeOracle, oracleOf } from '../../../trial/verdict/oracle.ts';
import type { EditedHuntResult } from './edited-hunt.ts';

const TRIAL_MS = 5000;

async function hunt(seeds: number): Promise<EditedHuntResult> {
  const traces = createHash('sha256');
  for (let seed = 1; seed <= seeds; seed++) {
    const spec = buildSeedSpec(seed, createHostedHunt({}, [], TRIAL_MS));
    const { verdict, traceHash } = await simulateTrial(spec, { details: false });
    const oracle = oracleOf(verdict);
    const detail = `seed ${seed}: ${oracle === null ? verdict.outcome : describeOracle(oracle)}`;
    const hasLooped = verdict.anomalies.some(({ facts }) => facts.codedReason?.code === 'node-looped');
    if (hasLooped || hasReason(verdict, 'code-looped')) return { end: 'hung', detail };
    if (verdict.outcome === 'broken' || oracle?.violation === 'crash') return { end: 'broken', detail };
    if (verdict.outcome === 'violation') return { end: 'violation', detail };
    traces.update(traceHash);
  }
  return { end: 'survived', traces: traces.digest('hex'), coverage: Reflect.get(globalThis, '__coverage__') ?? {} };
}

console.log(JSON.stringify(await hunt(Number(process.argv[2]))));

/**
 * A drawn schedule may test nothing through no fault of the store: a cut hits a quiet link, or faults keep the cluster
 * down for all of a short trial. Where Ordeal chose the seed, it tries others. A store or a fault that does not work
 * is vacuous with those too.
 */

import type { ReasonCode } from '../history/reasons/sentences.ts';
import { draws } from '../seed/draw.ts';
import { systemOf } from '../trial/spec/definitions.ts';
import type { CompleteSpec } from '../trial/spec/schema.ts';
import { parseSpec } from '../trial/spec/spec.ts';
import type { TrialSummary } from './summary.ts';

const REPLACEMENTS_MAX = 3;

const BY_CHANCE: readonly ReasonCode[] = [
  'fault-never-happened',
  'fault-without-effect',
  'few-succeeded',
  'few-overlapped',
  'kind-never-succeeded',
];

/** Runs a spec whose schedule was drawn. Returns the last trial, and in `note` what it replaced, if anything. */
export async function withAnotherSeed<Trial extends TrialSummary>(
  first: CompleteSpec,
  run: (spec: CompleteSpec) => Promise<Trial>,
  mayGoOn = (): boolean => true,
): Promise<{ spec: CompleteSpec; trial: Trial; note: string }> {
  const original = await run(first);
  const replaced: number[] = [];
  let spec = first;
  let trial = original;
  while (replaced.length < REPLACEMENTS_MAX && mayBeChance(spec, trial) && mayGoOn()) {
    replaced.push(spec.seed);
    spec = parseSpec({ ...first, seed: draws(first.seed, 'another-seed')(replaced.length), schedule: null });
    trial = await run(spec);
  }
  const note = `It replaces the vacuous ${replaced.length === 1 ? 'seed' : 'seeds'} ${replaced.join(', ')}`;
  return { spec, trial, note: replaced.length === 0 ? '' : `${note}: ${original.summary}.` };
}

function mayBeChance(spec: CompleteSpec, { outcome, reasons }: TrialSummary): boolean {
  if (outcome !== 'vacuous' || spec.faults.length === 0) return false;
  const codes = reasons.map(({ code }) => code as ReasonCode);
  // A hook has had its second chance within the trial. Another seed could hide that it hits the wrong node.
  if (systemOf(spec).existingCluster !== undefined && codes.includes('fault-without-effect')) return false;
  return codes.every((code) => BY_CHANCE.includes(code));
}

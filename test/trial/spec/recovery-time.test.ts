import { expect, it } from 'vitest';
import type { TrialRow } from '../../../history/store/stored-trial.ts';
import type { TrialSystem } from '../../../systems/running-system.ts';
import { BUILT_IN_DEFINITIONS } from '../../../trial/spec/definitions.ts';
import { formatRunCommand } from '../../../trial/spec/fields.ts';
import { buildOriginalSpec, withOriginal } from '../../../trial/spec/original.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { parseSpecForJudging, parseStoredSpec } from '../../../trial/stored.ts';

function stating(recoveryMs: number) {
  const raft = { ...(BUILT_IN_DEFINITIONS.systems.get('raft') as TrialSystem), recoveryMs };
  return { ...BUILT_IN_DEFINITIONS, systems: new Map([['raft', raft]]) };
}

/** The stored trial, after its system has come to state 60 s. */
const load = (spec: object) =>
  ({
    spec: JSON.parse(JSON.stringify(spec)),
    workload: 'register',
    provenance: {},
    definitions: stating(60_000),
  }) as unknown as TrialRow;

const plain = parseSpec({ seed: 1 });
const { systemRecoveryMs: _, ...unmarked } = plain;

it.each([
  ['the default', plain, 60_000],
  ["the system's", parseSpec({ seed: 1, definitions: stating(90_000) }), 60_000],
  ['a given one', parseSpec({ seed: 1, recoveryMs: 5000 }), 5000],
  ['a given one that equals the default', parseSpec({ seed: 1, recoveryMs: 30_000 }), 30_000],
  ['an edited one', { ...plain, recoveryMs: 5000 }, 5000],
  ['the default of 0.6.0', unmarked, 60_000],
  ['another one of 0.6.0', { ...unmarked, recoveryMs: 5000 }, 5000],
])('a trial whose recovery time was %s reruns with the right one, and is judged with its own', (_, spec, rerunMs) => {
  expect(parseStoredSpec(load(spec)).recoveryMs).toBe(rerunMs);
  expect(parseSpecForJudging(load(spec)).recoveryMs).toBe(spec.recoveryMs);
});

it("the original of a shrunk trial takes the system's present recovery time too", () => {
  expect(buildOriginalSpec(parseStoredSpec(load(withOriginal(plain, plain))))?.recoveryMs).toBe(60_000);
});

it('a command names the recovery time only if it was given', () => {
  expect(formatRunCommand(plain)).not.toContain('--recovery-time');
  expect(formatRunCommand(parseSpec({ seed: 1, recoveryMs: 30_000 }))).toContain('--recovery-time 30s');
});

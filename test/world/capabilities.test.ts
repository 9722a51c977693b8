import { expect, it } from 'vitest';
import { raft } from '../../systems/raft/raft.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { BUILT_IN_DEFINITIONS } from '../../trial/spec/definitions.ts';
import { parseSpec } from '../../trial/spec/spec.ts';

it("a trial is broken if the system's declared capabilities differ from its parts", async () => {
  const simulator = new Set(raft.worlds.simulator).add('power');
  simulator.delete('pause');
  const definitions = { ...BUILT_IN_DEFINITIONS, systems: new Map([['raft', { ...raft, worlds: { simulator } }]]) };
  const { verdict } = await simulateTrial(parseSpec({ seed: 1, world: 'simulator', faults: [], definitions }));
  expect(verdict.outcome).toBe('broken');
  expect(verdict.reasons[0]).toContain('"power" is declared but missing, "pause" is present but not declared');
});

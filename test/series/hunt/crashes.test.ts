import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { BUILT_IN_DEFINITIONS } from '../../../trial/spec/definitions.ts';
import { withFile } from '../../../trial/spec/user-files.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { writeSolo } from '../solo-node.ts';
import { buildScenarioSpec } from './specs.ts';

it("a hunt crashes a user's node only if it may kill it", async () => {
  const system = writeSolo(scratchDirectory());
  const definitions = await withFile(BUILT_IN_DEFINITIONS, 'system', system);
  const crashes = (seed: number, faults: string[]): boolean => {
    const { simulation } = buildScenarioSpec(seed, { target: { system, definitions, faults }, bugs: [], timeMs: 1000 });
    return Boolean(simulation?.process.crashAtDiskPpm || simulation?.process.crashAtEventPpm);
  };
  const gentle = fc.subarray(['partition', 'pause', 'clock', 'slow']);
  await fc.assert(fc.property(fc.nat(1e6), gentle, (seed, faults) => !crashes(seed, faults)));
  expect(Array.from({ length: 20 }, (_, seed) => crashes(seed, ['kill']))).toContain(true);
});

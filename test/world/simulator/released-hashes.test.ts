/** Users keep seeds and expect the same trial from them. These hashes come from a release: never update them. */

import { expect, it } from 'vitest';
import { simulateTrial } from '../../../trial/simulate.ts';
import { addFile, ownSpec } from '../../own-definitions.ts';

const NODE = './examples/raft.js';

it.each([
  ['raft', 'all', 2, 'a8ca21d23237bbaf'],
  ['raft', 'all', 3, 'c1c79cb2f0133726'],
  ['raft', 'power', 1, '109db0f9e58628a6'],
  [NODE, 'all', 1, '274996bf3e0b85f4'],
  [NODE, 'all', 3, '40fe5405eb42e302'],
])('%s with --faults %s and seed %i keeps its trace hash', async (system, fault, seed, hash) => {
  await addFile('system', NODE);
  const spec = ownSpec({ system, seed, world: 'simulator', faults: [fault], timeMs: 6000, ratePerSecond: 50 });
  expect((await simulateTrial(spec, { details: false })).traceHash).toBe(hash);
});

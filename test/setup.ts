/** Property tests use a fixed seed, so that results are repeatable. To try other cases: ORDEAL_TEST_SEED=7 npx vitest run test/cluster/raft */

import fc from 'fast-check';
import { afterAll } from 'vitest';
import { saveProcessState } from './process-state.ts';

fc.configureGlobal({ seed: Number(process.env.ORDEAL_TEST_SEED ?? 1) });
afterAll(saveProcessState());

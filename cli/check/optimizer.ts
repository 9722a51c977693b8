/**
 * On small files, V8's optimizing compilers take more processor time than they save: the check is over before their
 * code is used. So they are made to wait longer. A long search is still optimized, only a little later.
 */

import { setFlagsFromString } from 'node:v8';

const SMALL_INPUT_BYTES = 2e6;

const FLAGS = ['--invocation-count-for-maglev=8000', '--invocation-count-for-turbofan=30000'];
/** They are set only where they are known to exist, because V8 complains of a flag that it does not know. */
const HAS_FLAGS = process.versions.node.startsWith('26.');

/** V8 would refuse a code cache that is saved after this. */
export function delayOptimization(inputSizes: readonly number[]): void {
  if (inputSizes.reduce((total, size) => total + size, 0) > SMALL_INPUT_BYTES) return;
  if (HAS_FLAGS) for (const flag of FLAGS) setFlagsFromString(flag);
}

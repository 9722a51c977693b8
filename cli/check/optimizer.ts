/**
 * On small files, V8's optimizing compilers take more processor time than they save: the check is over before their
 * code is used. So they are made to wait longer. A long search is still optimized, only a little later.
 */

import { setFlagsFromString } from 'node:v8';

const SMALL_INPUT_BYTES = 2e6;

/** By Node's major version, because V8 complains of a flag that it does not know. */
const FLAGS: { readonly [node: number]: readonly string[] } = {
  20: ['--interrupt-budget=2000000'],
  24: ['--invocation-count-for-maglev=8000', '--invocation-count-for-turbofan=30000'],
};

/** V8 would refuse a code cache that is saved after this. */
export function delayOptimization(inputSizes: readonly number[]): void {
  if (inputSizes.reduce((total, size) => total + size, 0) > SMALL_INPUT_BYTES) return;
  for (const flag of FLAGS[Number.parseInt(process.versions.node, 10)] ?? []) setFlagsFromString(flag);
}

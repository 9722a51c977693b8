/** A long seeded series runs a few cases in the suite, and all of them in the nightly job, which sets this variable. */
const IS_FULL = process.env.ORDEAL_TEST_FULL === '1';

/** How many seeds or cases to run, or which ones: `seriesLength({ suite: 20, nightly: 500 })`. */
export function seriesLength<T>({ suite, nightly }: { readonly suite: T; readonly nightly: T }): T {
  return IS_FULL ? nightly : suite;
}

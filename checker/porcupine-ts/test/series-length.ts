/**
 * How many random histories a test checks: `PORCUPINE_HISTORIES` if it is set, `nightly` with `ORDEAL_TEST_FULL=1`, and
 * else `suite`.
 */
export function seriesLength({ suite, nightly }: { readonly suite: number; readonly nightly: number }): number {
  return Number(process.env.PORCUPINE_HISTORIES ?? (process.env.ORDEAL_TEST_FULL === '1' ? nightly : suite));
}

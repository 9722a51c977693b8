/** Judges a large file of transactions without allocating an object per transaction: see transaction-scanner.ts. */

import { statSync } from 'node:fs';
import { isRegisterPromise } from '../expectations.ts';
import { HistoryRefused, OK, READ, type TransactionHistory } from '../isolation/src/index.ts';
import { judgingIn } from '../judge-options.ts';
import { anyModelFor } from '../models/registry.ts';
import { withUsualExpect } from '../models/settings.ts';
import type { HistoryCounts } from '../statistics.ts';
import { seesAcknowledged } from '../transactions/lost-appends.ts';
import { judgeHistory, verdictOf } from '../transactions/verdict.ts';
import type { CheckedFile, CheckFilesOptions } from './checked-file.ts';
import { scanTransactions } from './transaction-scanner.ts';

/** Below this size the general reader is fast enough, and it also keeps the operations. */
const BYTES_MIN = 16e6;

/** Returns null if the file needs the general reader, or if the result needs more than the isolation verdict. */
export const checkScanned = async (
  path: string,
  asked: CheckFilesOptions,
  bytesMin = BYTES_MIN,
): Promise<CheckedFile | null> => {
  const started = performance.now();
  // Both kinds of transactions decide the same promises.
  const options = { ...asked, ...withUsualExpect(anyModelFor('list-append'), asked) };
  const { model = 'auto', format = 'auto', initial, nilReads, columns, tuples, expect } = options;
  if (expect?.some(isRegisterPromise)) return null;
  const isUsual =
    [options.total, options.negativeBalances, initial, nilReads, columns, tuples].every((said) => said === undefined) &&
    format === 'auto';
  // These levels need the separate check for lost appends, which takes all operations.
  if (expect?.some((level) => seesAcknowledged(level) && level !== 'strict-serializable')) return null;
  if (!isUsual || statSync(path).size < bytesMin) return null;
  try {
    const scanned = scanTransactions(path);
    if (scanned === null || (model !== 'auto' && model !== scanned.history.kind)) return null;
    const { history, operationsOf } = scanned;
    // Without reads, no response could have been wrong.
    if (!history.stepKind.includes(READ)) return null;
    const counts = countsOf(history);
    if (counts.ok === 0) return null;
    const judged = judgeHistory(history, options);
    const named = judged.result.anomalies.flatMap(({ steps, circle }) => [
      ...steps.map(({ transaction }) => transaction),
      ...circle.flatMap(({ from, proof }) => (proof === undefined ? [from] : [from, proof.transaction])),
    ]);
    const operations = await operationsOf(named);
    const verdict = verdictOf(judged, counts, (index) => operations.get(index));
    return {
      file: path,
      valid: verdict.valid,
      outcome: verdict.outcome,
      ops: counts.operations,
      ms: Math.round(performance.now() - started),
      model: verdict.model,
      format: scanned.format,
      notes: scanned.notes,
      error: null,
      verdict: { ...verdict, judging: judgingIn({ ...options, model: verdict.model }) },
      operations: [...operations.values()],
      placeOf: (index) => `line ${scanned.invokedOn[index]}`,
    };
  } catch (error) {
    // Fall back to the general reader, which can report the offending lines.
    if (error instanceof HistoryRefused) return null;
    throw error;
  }
};

const countsOf = ({ size, outcome, events }: TransactionHistory): HistoryCounts => {
  const [ok, fail, info] = [0, 1, 2].map((kind) => outcome.reduce((sum, one) => sum + (one === kind ? 1 : 0), 0));
  let overlappingPairs = 0;
  let open = 0;
  for (const event of events) {
    if (outcome[event < 0 ? ~event : event] !== OK) continue;
    if (event < 0) open--;
    else overlappingPairs += open++;
  }
  return { operations: size, ok: ok ?? 0, fail: fail ?? 0, info: info ?? 0, keys: 1, overlappingPairs };
};

/**
 * Masks secrets in a trial's record and verdict. The trial itself sees the original texts. What the checker or a rerun
 * reads is never changed: the arguments and results of operations, and the parameters of faults.
 */

import type { Verdict } from '../../checker/verdict.ts';
import { KEY_ABSENT_ERROR } from '../../history/operation.ts';
import type { TrialRecorder } from '../../history/store/recorder.ts';
import { maskData } from '../../runtime/secrets/mask.ts';
import { KeyLineMasker } from '../../runtime/secrets/private-keys.ts';
import { addCrashDigests, digestCrashText } from '../verdict/crash-digests.ts';

/** Without `keepsDetails`, log lines and messages are dropped. */
export function createMaskingRecorder(recorder: TrialRecorder, keepsDetails: boolean): TrialRecorder {
  const keyMaskers = new Map<string | null, KeyLineMasker>();
  const recordLogLine: TrialRecorder['logLine'] = (line) => {
    const text = keyMaskers.getOrInsertComputed(line.node, () => new KeyLineMasker()).mask(line.text);
    recorder.logLine(maskFields({ ...line, text }, 'text'));
  };
  return {
    invoke: (invocation) => recorder.invoke(invocation),
    complete: (index, end) => recorder.complete(index, end.error === KEY_ABSENT_ERROR ? end : maskFields(end, 'error')),
    fault: (fault) => recorder.fault({ ...maskFields(fault, 'evidence'), raw: maskFields(fault.raw, 'effect') }),
    nodeEvent: (event) => recorder.nodeEvent(maskFields(event, 'role', 'detail')),
    logLine: (line) => keepsDetails && recordLogLine(line),
    message: (message) => keepsDetails && recorder.message(maskFields(message, 'type', 'detail')),
    get overloaded() {
      return recorder.overloaded;
    },
  };
}

export const maskVerdict = (verdict: Verdict): Verdict => ({
  ...maskFields(verdict, 'reasons', 'codedReasons', 'clues', 'misunderstanding'),
  anomalies: addCrashDigests(verdict, digestCrashText).anomalies.map((anomaly) =>
    maskFields(anomaly, 'argument', 'facts'),
  ),
  keys: verdict.keys.map((key) => maskFields(key, 'reason')),
  ...(verdict.coverage && { coverage: maskFields(verdict.coverage, 'noDeletes') }),
});

function maskFields<T extends object>(record: T, ...fields: (keyof T & string)[]): T {
  let result = record;
  for (const field of fields) {
    const masked = maskData(record[field], field);
    if (masked !== record[field]) result = { ...result, [field]: masked };
  }
  return result;
}

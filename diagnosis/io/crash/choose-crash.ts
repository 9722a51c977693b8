/** Ranks the crashes that may have caused an anomaly, by their storage calls. This is a heuristic, not a proof. */

import { touchesKey } from '../../../history/declarations/keys-and-values.ts';
import { isReadOnlyOperation } from '../../../history/declarations/questions.ts';
import { CLOCK_SLACK_NS, type IoEvent } from '../../../history/io-events.ts';
import { collectScalars, endTimeOf, type Operation } from '../../../history/operation.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { crashesNodes } from '../../../nemesis/lookup.ts';
import type { Findings } from '../../findings.ts';
import type { TrialRecord } from '../../record.ts';
import { traceProofCalls } from '../calls.ts';
import { indexEvents } from '../event-index.ts';
import { listWrittenValues } from '../written-values.ts';
import { changesFile, isChange } from './fold.ts';
import { isStorageEvent, isUndoneBy, listNodeCrashes, type NodeCrash } from './node-crashes.ts';

/** After this many plain writes and syncs, a step that created or renamed files is taken to be over. */
const STEP_CALLS_MAX = 4;

/** The crashes of nodes with files that may be the cause, the likeliest first. Empty without recorded file calls. */
export function rankCrashes(record: TrialRecord, findings: Findings): NodeCrash[] {
  const ranked = rankByCalls(record, findings);
  // A branch differs from a trial that passed by its last crash at an early point.
  const early = record.faults.filter((fault) => crashesNodes(fault) && Object(fault.params.point).early === true);
  const crashes = record.io === undefined || early.length === 0 ? [] : listNodeCrashes(record, record.io);
  const aimed = crashes.filter(
    (crash) => crash.at <= findings.anomaly.at && early.some((fault) => struckAtPoint(fault, crash)),
  );
  const isAimed = ({ node, at }: NodeCrash): boolean => aimed.some((crash) => crash.node === node && crash.at === at);
  return [...aimed.sort((a, b) => b.at - a.at), ...ranked.filter((crash) => !isAimed(crash))];
}

const struckAtPoint = ({ facts: { crashPoint, struckAt = 0 } }: FaultRecord, { node, at }: NodeCrash): boolean =>
  crashPoint?.node === node && Math.abs(struckAt - at) <= CLOCK_SLACK_NS;

function rankByCalls(record: TrialRecord, findings: Findings): NodeCrash[] {
  const { io } = record;
  if (io?.fileCallCount === undefined) return [];
  const withFiles = new Set(io.events.flatMap((event) => (isStorageEvent(event) && isChange(event) ? event.node : [])));
  const crashes = listNodeCrashes(record, io).filter(({ node }) => withFiles.has(node));
  if (crashes.length === 0) return [];
  const { missing, witnesses, core } = findings;
  const { calls, suspects, until } = traceProofCalls(record, indexEvents(io), findings);
  const write = missing?.write ?? witnesses?.contradicted ?? undefined;
  const since = write?.invokedAt ?? (core.length > 1 ? Math.min(...core.map(({ invokedAt }) => invokedAt)) : 0);
  const carriers = calls.flatMap((call) => (call.isCentral && call.values.length > 0 ? [...call.carriers.keys()] : []));
  const sightings = write === undefined ? [] : listReadsOf(record, write).filter((read) => endTimeOf(read) < until);

  const isOfSuspect = ({ node }: NodeCrash): boolean => suspects.length === 0 || suspects.includes(node);
  const hitsValue = (crash: NodeCrash): boolean => carriers.some((event) => isHitBy(crash, event));
  const isSurvived = ({ node, restartedAt }: NodeCrash): boolean =>
    sightings.some((read) => read.node === node && read.invokedAt >= restartedAt);
  const candidates = crashes
    .filter(({ restartedAt }) => restartedAt >= since && restartedAt <= until)
    .filter((crash) => (missing !== null || isOfSuspect(crash) || hitsValue(crash)) && !isSurvived(crash));

  // A node that cannot start may exit many times, but the harm was done when it was last stopped.
  const wasStopped = ({ before }: NodeCrash): boolean => before.wasStopped;
  const lastStop = candidates.findLast(wasStopped);
  if (core.length === 0) return sortByTests(candidates.reverse(), [(crash) => crash === lastStop, wasStopped]);
  const includesWriter = (crash: NodeCrash): boolean =>
    candidates.some(({ node, at }) => node === missing?.write.node && Math.abs(at - crash.at) <= CLOCK_SLACK_NS);
  const tests = [hitsValue, ({ at }: NodeCrash) => at >= since, includesWriter, interruptsStep, isOfSuspect];
  return sortByTests(write === undefined ? candidates.reverse() : candidates, tests);
}

/** Those that pass an earlier test come first. Ties keep their order. */
function sortByTests(crashes: readonly NodeCrash[], tests: readonly ((crash: NodeCrash) => boolean)[]): NodeCrash[] {
  return crashes
    .map((crash) => ({ crash, score: tests.reduce((score, test) => 2 * score + Number(test(crash)), 0) }))
    .sort((a, b) => b.score - a.score)
    .map(({ crash }) => crash);
}

function isHitBy(crash: NodeCrash, event: IoEvent): boolean {
  if (event.kind !== 'write' || event.node !== crash.node) return false;
  return isUndoneBy(crash, event) || (event.end === null && crash.before.calls.includes(event));
}

/** Every start changes files, so only later changes count. */
function interruptsStep(crash: NodeCrash): boolean {
  const calls = crash.before.calls.filter(({ at }) => at > crash.before.servedAt);
  return calls.some(
    (call, index) => changesFile(call) && (index >= calls.length - STEP_CALLS_MAX || isUndoneBy(crash, call)),
  );
}

/** The reads that returned what this call wrote. */
function listReadsOf({ operations }: TrialRecord, write: Operation): Operation[] {
  const values = listWrittenValues(write);
  return operations
    .filter(
      (read) =>
        isReadOnlyOperation(read) && touchesKey(read, write.key) && read.outcome === 'ok' && read.index > write.index,
    )
    .filter(({ result }) => values.length > 0 && values.every((value) => collectScalars(result).includes(value)));
}

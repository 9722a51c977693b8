/** Jepsen's set-full: an element may appear late, but once it was acknowledged or seen, the last read must have it. */

import type { Json, Operation } from '../../../history/operation.ts';
import { formatBriefly, toMapKey } from '../../explain/detection.ts';
import { wasMalformed } from '../../malformed.ts';
import { ANSWER, ARGUMENT } from '../judged-parts.ts';
import type { Finding } from '../user/user-model.ts';
import {
  checkListReadForm,
  elementsOf,
  findUnexpectedElement,
  indexAddsByElement,
  reportLostElements,
} from './elements.ts';
import {
  createPerKeyJudge,
  joinFindings,
  type KeyCheckOptions,
  type KeyCheckResult,
  type WholeModel,
} from './whole-model.ts';

export const setFullModel: WholeModel = {
  name: 'set-full',
  summary: 'a set whose reads may be stale, but which loses no element that was acknowledged or seen',
  conventions: 'add v, read → list',
  traits: {
    holds: 'set',
    // Reads show what was written as a list.
    readBack: 'list',
    // After the faults, a trial reads again until nothing is missing.
    finalReads: 'repeated',
    // A loss shows only in the final reads, so --fail-fast cannot check a running trial.
    isJudgedEarly: false,
    // A trial without concurrent operations is vacuous.
    needsOverlap: true,
    // Such stores usually have a leader, so it is a gap in coverage if no fault could target one.
    needsLeader: true,
  },
  reads: { add: ARGUMENT, read: ANSWER },
  expectedForm: checkListReadForm,
  listsEveryKind: true,
  judge: createPerKeyJudge(['add', 'read'], checkSet),
};

/**
 * Checks one set. Returns its anomalies (none is a pass), a string that says why the outcome is unknown, or
 * `{ vacuous }` if nothing was tested.
 */
function checkSet(operations: readonly Operation[], { checkTime, everyAnomaly }: KeyCheckOptions): KeyCheckResult {
  const adds = indexAddsByElement(operations.filter(({ f }) => f === 'add'));
  const reads = operations
    .filter(({ f, outcome }) => f === 'read' && outcome === 'ok')
    .sort((a, b) => a.invokedAt - b.invokedAt);
  const lastRead = reads.at(-1);
  if (lastRead === undefined) return 'a set was never read';
  const succeededBeforeLastRead = ({ outcome, completedAt }: Operation): boolean =>
    outcome === 'ok' && Number(completedAt) < lastRead.invokedAt;
  const seenEarlier = new Set<Json>();
  const findings: Finding[] = [];
  for (const read of reads) {
    checkTime();
    findings.push(...findUnexpectedElement(read, elementsOf(read), adds, everyAnomaly));
    const listed = new Set<Json>();
    for (const element of elementsOf(read)) {
      if (listed.has(toMapKey(element)))
        findings.push({ text: `${formatBriefly(element)} is in the set twice`, operations: [read] });
      listed.add(toMapKey(element));
    }
    if (findings.length > 0 && !everyAnomaly) return findings.slice(0, 1);
    if (succeededBeforeLastRead(read)) for (const element of listed) seenEarlier.add(element);
  }
  if (operations.some((operation) => wasMalformed(operation) && operation.invokedAt >= lastRead.invokedAt))
    return joinFindings(findings, 'the last read of a set was malformed');
  const present = new Set(elementsOf(lastRead).map(toMapKey));
  const acknowledged = indexAddsByElement(operations.filter((add) => add.f === 'add' && succeededBeforeLastRead(add)));
  const lost = [...adds].flatMap(([element, add]) =>
    present.has(element) ? [] : (acknowledged.get(element) ?? (seenEarlier.has(element) ? add : [])),
  );
  findings.push(...reportLostElements(lastRead, lost));
  return findings.length === 0 && present.size === 0
    ? { vacuous: 'no element was added before the last read' }
    : findings;
}

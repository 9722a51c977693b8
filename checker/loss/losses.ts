/**
 * Decides which acknowledged writes a history has lost. A verdict names one impossible answer; this looks at the rest
 * of the history. A write that vanished, but that nobody looked for after recovery, was only "not found". Stored
 * verdicts are examined in the same way, and none of this changes an outcome.
 */

import { splitIntoKeyReads } from '../../history/declarations/key-reads.ts';
import {
  actsOn,
  isPlainRead,
  isSetWrite,
  isTransaction,
  stepNameOf,
  updatesState,
} from '../../history/declarations/questions.ts';
import { groupByKey } from '../../history/lists.ts';
import type { Operation } from '../../history/operation.ts';
import { requestedStepsOf } from '../../history/operation.ts';
import { isNotNilRead } from '../linearizability.ts';
import { modelTraits } from '../models/registry.ts';
import { findMissedAppends } from '../transactions/lost-appends.ts';
import type { Verdict } from '../verdict.ts';
import { findLostQueueElements, findMissedSetElements } from './collections.ts';
import type { ClusterFacts, LossEvidence } from './evidence.ts';
import { buildLossEvidence } from './evidence.ts';
import type { MissedElement } from './last-reads.ts';
import { findLaggingNodes, findLostRegisterWrites, findVanishedRegisterWrites } from './registers.ts';
import { findSurvivingAdds } from './spread.ts';

export interface Losses {
  /** The acknowledged operations that are known to be lost, whether or not an anomaly names one. */
  readonly lost: ReadonlySet<Operation>;
  /** Those that look lost, without proof. */
  readonly notFound: ReadonlySet<Operation>;
}

export interface ExaminedHistory extends Losses {
  readonly byKey: ReadonlyMap<string | null, readonly Operation[]>;
  readonly evidence: LossEvidence;
  /** See `findSurvivingAdds`. */
  readonly surviving: ReadonlyMap<Operation, Operation | null>;
}

export function findLosses(recorded: readonly Operation[], verdict: Verdict, cluster: ClusterFacts): ExaminedHistory {
  const operations = splitIntoKeyReads(recorded);
  const byKey = groupByKey(verdict.judging?.nilReads === 'any' ? operations.filter(isNotNilRead) : operations);
  const { holds, readBack, finalReads } = modelTraits(verdict.model);
  const hasTransactions = operations.some(isTransaction);
  // In a user's model a write need not replace the value, and a transaction may restore any key's old one.
  const hasRegisters = holds === 'value' && !hasTransactions;
  // `verdict.keys` lists the keys that did not pass the check of linearizability. Weaker promises leave it empty.
  const failing = (hasRegisters ? verdict.keys : [])
    .map(({ key }) => byKey.get(key) ?? [])
    .filter((part) => part.some(isPlainRead));
  const evidence = buildLossEvidence(operations, verdict, cluster, new Set(failing.flatMap(findLaggingNodes)));
  const parts = hasRegisters ? [] : [...byKey.values()];
  const lost = new Set([
    ...parts.flatMap(findLostQueueElements),
    ...failing.flatMap((part) => findLostRegisterWrites(part, evidence)),
  ]);
  const vanished = failing.flatMap((part) => findVanishedRegisterWrites(part, evidence));
  const hasLists = readBack === 'list' && hasTransactions;
  const surviving = new Map(parts.flatMap((part) => findSurvivingAdds(part, finalReads === 'converging')));
  // Where nodes may lag, even a majority can still get an element from the one node that has it. A leader will not.
  const mayStillSpread = ({ write, misses }: MissedElement): boolean =>
    ['converging', 'repeated'].includes(finalReads) && surviving.has(write) && !misses.some(cluster.wasSentToLeader);
  const missed = hasLists ? findMissedAppends(operations) : parts.flatMap(findMissedSetElements);
  for (const { write, misses } of missed.filter((element) => !mayStillSpread(element)))
    if (evidence.endsWithFinalReads && evidence.areFromLeaderOrMajority(misses)) lost.add(write);
    else vanished.push(write);
  return { lost, notFound: new Set(vanished.filter((write) => !lost.has(write))), byKey, evidence, surviving };
}

/** Whether the operation stored something that a loss can take away. */
export function isAcknowledgedWrite(operation: Operation): boolean {
  if (operation.outcome !== 'ok') return false;
  if (isTransaction(operation))
    return requestedStepsOf(operation).some((step) => actsOn({ f: stepNameOf(step) }, 'text'));
  return actsOn(operation, 'job') || isSetWrite(operation) || updatesState(operation);
}

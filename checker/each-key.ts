/**
 * Judges a history that reads many keys at once as if each key were a register of its own. That is weaker than one
 * order of all operations, but far quicker, and it names its anomalies. So it goes first.
 */

import type { DeclaredCall } from '../history/declarations/declaration.ts';
import { type KnownKeys, readsManyKeys, splitIntoKeyReads } from '../history/declarations/key-reads.ts';
import { isDelete, isPlainRead, isPlainWrite } from '../history/declarations/questions.ts';
import type { Operation } from '../history/operation.ts';
import { kindOf } from './explain/kinds.ts';
import type { HistoryModel } from './models/history-model.ts';
import type { JudgeLinearizable } from './models/whole/whole-model.ts';
import { countHistory } from './statistics.ts';
import type { Anomaly, Verdict } from './verdict.ts';

const isRegisterOperation = (call: DeclaredCall): boolean => isPlainRead(call) || isPlainWrite(call) || isDelete(call);

/** Whether the model has a read of many keys, and the history otherwise only the operations of registers. */
export function needsKeyCheck({ traits, functions }: HistoryModel, used: readonly string[]): boolean {
  if (traits.holds !== 'value' || !Object.keys(functions).some((f) => readsManyKeys({ f }))) return false;
  return used.every((f) => readsManyKeys({ f }) || isRegisterOperation({ f }));
}

/** The search needs an index for each operation, so the reads that an operation is split into get new ones. */
export function judgeEachKey(operations: readonly Operation[], judgeAs: JudgeLinearizable, keys?: KnownKeys): Verdict {
  const firstNew = operations.reduce((highest, { index }) => Math.max(highest, index), -1) + 1;
  const wholeIndexes: number[] = [];
  const verdict = judgeAs(
    'register',
    splitIntoKeyReads(operations, ({ index }) => firstNew + wholeIndexes.push(index) - 1, keys),
  );
  const restore = (index: number): number => wholeIndexes[index - firstNew] ?? index;
  const { overlappingPairs } = verdict.statistics;
  return {
    ...verdict,
    anomalies: verdict.anomalies.map((anomaly) => renumberAnomaly(anomaly, restore)),
    statistics: { ...verdict.statistics, ...countHistory(operations), overlappingPairs },
  };
}

function renumberAnomaly(anomaly: Anomaly, renumber: (index: number) => number): Anomaly {
  const { core, culprit, argument, facts } = anomaly;
  const { premises, startsFrom } = facts;
  const roles = kindOf(anomaly).roles.map((role) => [role, renumber(facts[role] ?? -1)]);
  return {
    ...anomaly,
    core: core.map(renumber).sort((a, b) => a - b),
    culprit: culprit === null ? null : renumber(culprit),
    argument: argument.map((step) => ({ ...step, operations: step.operations.map(renumber) })),
    facts: {
      ...facts,
      ...Object.fromEntries(roles),
      ...(premises && { premises: premises.map(renumber) }),
      ...(startsFrom && { startsFrom: { ...startsFrom, operation: renumber(startsFrom.operation) } }),
    },
  };
}

/**
 * Lists the caveats of a history file's pass: what was not checked, although a user would assume so. check-history.ts
 * adds them to the verdict's reasons.
 */

import { type History, listOperations } from '../../history/columns.ts';
import type { ReadHistoryAs } from '../../history/formats/file-history.ts';
import { formatNames } from '../../history/lists.ts';
import type { FileTraits } from '../../history/notation.ts';
import type { Json } from '../../history/operation.ts';
import { putsValue } from '../../history/operation-names.ts';
import { because, type Reason } from '../../history/reasons/reason.ts';
import type { JudgeOptions } from '../judge-options.ts';
import { shortJson } from '../models/history-model.ts';
import { EXCLUSION_UNCHECKED } from '../models/lease/lease.ts';
import { findBuiltInModel, modelTraits } from '../models/registry.ts';
import { findClientsWithoutFinalRead } from '../models/whole/final-reads.ts';
import type { Verdict } from '../verdict.ts';

const CLIENTS_SHOWN_MAX = 5;

/** What the reader kept from the model. */
export function listUnjudgedParts({ unjudgedFields, splitTransactions }: FileTraits = {}): Reason[] {
  return [
    unjudgedFields && `what the file has in ${unjudgedFields}`,
    splitTransactions &&
      `the atomicity and isolation of ${splitTransactions} transaction${splitTransactions === 1 ? '' : 's'}`,
  ].flatMap((what) => (what ? because('partly-judged', { what }) : []));
}

export function listPassCaveats(history: ReadHistoryAs<History>, { model }: Verdict, options: JudgeOptions): string[] {
  const { holds: dataType, finalReads } = modelTraits(model);
  // Without a hold time, only a lease's fencing tokens were checked.
  if (findBuiltInModel(model)?.acceptedOptions?.includes('holdMs') && options.holdMs === undefined)
    return [EXCLUSION_UNCHECKED];
  if (dataType === 'balances' && (options.total ?? options.initial) === undefined)
    return ['all reads agree on the total; to find money that was lost before the first read, pass --total'];
  // An eventually consistent model checks only final reads. If the file names its clients, list those without one.
  if (finalReads === 'converging' && !history.notation?.anonymous) {
    const names = findClientsWithoutFinalRead(listOperations(history.operations)).map(
      (client) => `client ${history.notation?.clients?.[client] ?? client}`,
    );
    return names.length === 0 ? [] : [`there is no final read of ${formatNames(names, CLIENTS_SHOWN_MAX)}`];
  }
  // A model with repeated final reads has looked for lost elements.
  if (!history.notation?.traits?.drained || finalReads === 'repeated') return [];
  const operations = listOperations(history.operations);
  const identify = (key: string | null, element: Json): string => JSON.stringify([key, element]);
  const taken = new Set(operations.flatMap(({ f, key, result }) => (putsValue(f) ? [] : identify(key, result))));
  const left = operations.find(
    ({ f, key, value, outcome }) => putsValue(f) && outcome === 'ok' && !taken.has(identify(key, value)),
  );
  return left === undefined
    ? []
    : [
        `${shortJson(left.value)} never came out${left.key === null ? '' : ` of the queue ${left.key}`}; if the drain emptied the queue, check that with --expect at-least-once`,
      ];
}

/**
 * Applies one etcd operation with a known revision to the entries that each key may hold (possibilities.ts), for
 * follow.ts. The operation makes claims about keys: a condition held, a read found a row, a delete removed a key. Each
 * claim eliminates the entries that do not fit it. If a key has none left, the result is a contradiction, described in
 * words.
 */

import { shortJson } from '../history-model.ts';
import type { KeyPossibilities } from './possibilities.ts';
import type { EtcdCall, PlacedOperation, RevisionContradiction } from './revisions.ts';
import {
  applyPut,
  branchOf,
  type EtcdAnswer,
  type EtcdEntry,
  type EtcdRange,
  type EtcdRow,
  type EtcdStep,
  isConditionMet,
  isInRange,
  isRange,
  matchesEntry,
  transactionOf,
} from './store.ts';

/** How many of the operations that last constrained a key are kept for explanations. */
const WITNESSES_MAX = 4;

/** Keeps the possible entries of a key that fit. `describeClaim` puts the claim in words, given the key's name. */
type Claim = (
  key: string,
  fits: (entry: EtcdEntry | undefined) => boolean,
  describeClaim: (name: string) => string,
) => RevisionContradiction | null;

/** Checks the claims of an operation that found the store at `startRevision`, and applies its writes at `revision`. */
export function applyPlacedOperation(
  keys: KeyPossibilities,
  placed: PlacedOperation,
  revision: number,
  startRevision: number,
): RevisionContradiction | null {
  // `conditionsFailed` is null if the operation's effect is unknown. `revealingRead` is set if its revision is known
  // only from a read of its value.
  const { call, failed: conditionsFailed, shownBy: revealingRead } = placed;
  const { f, value } = call.input;
  const witnesses = revealingRead === undefined ? [call] : [call, revealingRead];
  const claim: Claim = (key, fits, describeClaim) => {
    const keyState = keys.stateOf(key);
    const removed = keys.keep(key, fits);
    if (removed.length === 0) return null;
    const others = [...keyState.witnesses, ...witnesses];
    keyState.witnesses = others.slice(-WITNESSES_MAX);
    // The key still has a possible entry.
    if (keyState.layer.size > 0) return null;
    const [entry] = removed;
    const actualState =
      entry === undefined ? 'did not exist' : `held ${formatRow([key, entry.value, entry.revision, entry.version])}`;
    const isKnown = removed.length === 1 && (keyState.isExact || entry === undefined);
    const why = isKnown
      ? `at revision ${startRevision} that key ${actualState}`
      : 'no choice among the unanswered writes leads to that';
    const placementNote = revealingRead === undefined ? '' : `wrote revision ${revision}, as a read shows, and so `;
    return { culprit: call, summary: `${placementNote}${describeClaim(shortJson(key))}, but ${why}`, others };
  };
  if (f === 'revoke' && value)
    return findFirst(keys.keys(), (key) =>
      claim(
        key,
        (entry) => entry?.lease !== value,
        (name) => `must have deleted ${name}`,
      ),
    );
  if (conditionsFailed === null) return null;

  const transaction = transactionOf(call.input) ?? {};
  const conditions = transaction.if ?? [];
  const steps = branchOf(transaction, conditionsFailed);
  const answer = revealingRead === undefined ? (call.output ?? null) : null;
  if ((conditionsFailed && conditions.length === 0) || (answer !== null && !isWellFormed(answer, steps)))
    return { culprit: call, summary: 'got an answer that does not fit its request', others: [] };
  // If several conditions may have failed, nothing is known about any one of them.
  const possiblyFalse = conditions.filter(
    (condition) =>
      conditionsFailed && !keys.entriesOf(condition.key).every((entry) => isConditionMet(condition, entry)),
  );
  const decisive = possiblyFalse.length === 0 ? conditions : possiblyFalse.length === 1 ? possiblyFalse : [];
  const describeClaim = (name: string): string => `found its condition on ${name} ${!conditionsFailed}`;
  return (
    findFirst(decisive, (condition) =>
      claim(condition.key, (entry) => isConditionMet(condition, entry) !== conditionsFailed, describeClaim),
    ) ??
    findFirst(steps.entries(), ([stepIndex, step]) => {
      if (isRange(step)) return answer === null ? null : applyRead(keys, call, stepIndex, step, claim);
      const key = 'put' in step ? step.put : step.delete;
      const deleted = 'put' in step ? null : (answer?.deleted?.[stepIndex] ?? null);
      const fits = (entry: EtcdEntry | undefined): boolean => deleted === null || deleted === (entry ? 1 : 0);
      const contradiction = claim(key, fits, (name) => `counted ${deleted} deleted for ${name}`);
      keys.write(key, revision, (old) => ('put' in step ? applyPut(step, old, revision) : undefined));
      keys.stateOf(key).witnesses = witnesses;
      return contradiction;
    })
  );
}

function applyRead(
  keys: KeyPossibilities,
  call: EtcdCall,
  stepIndex: number,
  range: EtcdRange,
  claim: Claim,
): RevisionContradiction | null {
  const rows = call.output?.found?.[stepIndex] ?? [];
  for (const row of rows) {
    const [key, , , version] = row;
    const contradiction = claim(
      key,
      (entry) => matchesEntry(row, entry, range),
      (name) => `found ${name} with ${formatRow(row, range)}`,
    );
    if (contradiction !== null) return contradiction;
    keys.stateOf(key).isExact ||= !range.keysOnly && version != null;
  }
  const listed = new Set(rows.map(([key]) => key));
  // If the read reached its limit, only its count says anything about the keys after the last row.
  const lastKeyInLimit = rows.length === range.limit ? rows.at(-1)?.[0] : undefined;
  let countMin = rows.length;
  let countMax = rows.length;
  for (const key of range.to === undefined ? [range.get ?? ''] : keys.keys()) {
    if (listed.has(key) || !isInRange(range, key)) continue;
    if (lastKeyInLimit !== undefined && key > lastKeyInLimit) {
      countMin += Number(keys.entriesOf(key).every(Boolean));
      countMax += Number(keys.entriesOf(key).some(Boolean));
      continue;
    }
    const contradiction = claim(
      key,
      (entry) => entry === undefined,
      (name) => `did not find ${name}`,
    );
    if (contradiction !== null) return contradiction;
  }
  const count = call.output?.counts?.[stepIndex] ?? countMin;
  if (count >= countMin && count <= countMax) return null;
  return {
    culprit: call,
    summary: `counted ${count}, but the number of keys in its range was ${countMin}${countMax > countMin ? ` to ${countMax}` : ''}`,
    others: [],
  };
}

/** Whether some store could give this answer. */
const isWellFormed = ({ found, counts, deleted }: EtcdAnswer, steps: readonly EtcdStep[]): boolean =>
  (found ?? steps).length === steps.length &&
  steps.every((step, stepIndex) => {
    const rows = found?.[stepIndex] ?? [];
    if (!('delete' in step) && deleted?.[stepIndex]) return false;
    if (!isRange(step)) return rows.length === 0 && !counts?.[stepIndex];
    const isInOrder = rows.every(
      ([key], rowIndex) => isInRange(step, key) && (rowIndex === 0 || key > (rows[rowIndex - 1] as EtcdRow)[0]),
    );
    return isInOrder && rows.length <= (step.limit ?? rows.length);
  });

function findFirst<Item>(
  items: Iterable<Item>,
  find: (item: Item) => RevisionContradiction | null,
): RevisionContradiction | null {
  for (const item of items) {
    const found = find(item);
    if (found !== null) return found;
  }
  return null;
}

const formatRow = ([, value, revision, version]: EtcdRow, { keysOnly }: EtcdRange = {}): string =>
  `${keysOnly && !value ? 'no value' : shortJson(value ?? '')} (written at revision ${revision}${version == null ? '' : `, version ${version}`})`;

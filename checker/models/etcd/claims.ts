/** What a placed operation claims about each key, and the sentence for a claim that no possibility fits. */

import { shortJson } from '../history-model.ts';
import type { Possibilities } from './possibilities.ts';
import type { Call, Contradiction, Placed } from './revisions.ts';
import {
  type Answer,
  afterPut,
  branchOf,
  covers,
  type Entry,
  holds,
  isRange,
  type Range,
  type Row,
  type Step,
  shows,
  transactionOf,
} from './store.ts';

/** Keeps the possibilities of a key that fit. `says` puts the claim in words, given the key's name. */
type Claim = (
  key: string,
  fits: (entry: Entry | undefined) => boolean,
  says: (name: string) => string,
) => Contradiction | null;

/** Checks the claims of an operation that began at revision `began`, and carries out its writes. */
export function applyPlaced(
  keys: Possibilities,
  placed: Placed,
  revision: number,
  began: number,
): Contradiction | null {
  const { call, failed, shownBy } = placed;
  const { f, value } = call.input;
  const toldBy = shownBy === undefined ? [call] : [call, shownBy];
  const claim: Claim = (key, fits, says) => {
    const known = keys.of(key);
    const removed = keys.keep(key, fits);
    if (removed.length === 0) return null;
    const others = [...known.toldBy, ...toldBy];
    known.toldBy = others.slice(-4);
    if (known.layer.size > 0) return null;
    const [entry] = removed;
    const was =
      entry === undefined ? 'did not exist' : `held ${shownRow([key, entry.value, entry.revision, entry.version])}`;
    const isKnown = removed.length === 1 && (known.isExact || entry === undefined);
    const why = isKnown
      ? `at revision ${began} that key ${was}`
      : 'no choice among the unanswered writes leads to that';
    const since = shownBy === undefined ? '' : `wrote revision ${revision}, as a read shows, and so `;
    return { culprit: call, summary: `${since}${says(shortJson(key))}, but ${why}`, others };
  };
  if (f === 'revoke' && value)
    return firstOf(keys.keys(), (key) =>
      claim(
        key,
        (entry) => entry?.lease !== value,
        (name) => `must have deleted ${name}`,
      ),
    );
  if (failed === null) return null;

  const transaction = transactionOf(call.input) ?? {};
  const conditions = transaction.if ?? [];
  const steps = branchOf(transaction, failed);
  const answer = shownBy === undefined ? (call.output ?? null) : null;
  if ((failed && conditions.length === 0) || (answer !== null && !isWellFormed(answer, steps)))
    return { culprit: call, summary: 'got an answer that does not fit its request', others: [] };
  // If several conditions may have failed, nothing is known about any one of them.
  const doubtful = conditions.filter((one) => failed && !keys.entriesOf(one.key).every((entry) => holds(one, entry)));
  const decisive = doubtful.length === 0 ? conditions : doubtful.length === 1 ? doubtful : [];
  const says = (name: string): string => `found its condition on ${name} ${!failed}`;
  return (
    firstOf(decisive, (one) => claim(one.key, (entry) => holds(one, entry) !== failed, says)) ??
    firstOf(steps.entries(), ([at, step]) => {
      if (isRange(step)) return answer === null ? null : applyRead(keys, call, at, step, claim);
      const key = 'put' in step ? step.put : step.delete;
      const deleted = 'put' in step ? null : (answer?.deleted?.[at] ?? null);
      const fits = (entry: Entry | undefined): boolean => deleted === null || deleted === (entry ? 1 : 0);
      const found = claim(key, fits, (name) => `counted ${deleted} deleted for ${name}`);
      keys.write(key, revision, (old) => ('put' in step ? afterPut(step, old, revision) : undefined));
      keys.of(key).toldBy = toldBy;
      return found;
    })
  );
}

function applyRead(keys: Possibilities, call: Call, at: number, range: Range, claim: Claim): Contradiction | null {
  const rows = call.output?.found?.[at] ?? [];
  for (const row of rows) {
    const found = claim(
      row[0],
      (entry) => shows(row, entry, range),
      (name) => `found ${name} with ${shownRow(row, range)}`,
    );
    if (found !== null) return found;
    keys.of(row[0]).isExact ||= !range.keysOnly && row[3] != null;
  }
  const listed = new Set(rows.map(([key]) => key));
  // Beyond the limit, only the count tells of keys.
  const cut = rows.length === range.limit ? rows.at(-1)?.[0] : undefined;
  let least = rows.length;
  let most = rows.length;
  for (const key of range.to === undefined ? [range.get ?? ''] : keys.keys()) {
    if (listed.has(key) || !covers(range, key)) continue;
    if (cut !== undefined && key > cut) {
      least += Number(keys.entriesOf(key).every(Boolean));
      most += Number(keys.entriesOf(key).some(Boolean));
      continue;
    }
    const found = claim(
      key,
      (entry) => entry === undefined,
      (name) => `did not find ${name}`,
    );
    if (found !== null) return found;
  }
  const count = call.output?.counts?.[at] ?? least;
  if (count >= least && count <= most) return null;
  return {
    culprit: call,
    summary: `counted ${count}, but the number of keys in its range was ${least}${most > least ? ` to ${most}` : ''}`,
    others: [],
  };
}

/** Whether some store could give this answer. */
const isWellFormed = ({ found, counts, deleted }: Answer, steps: readonly Step[]): boolean =>
  (found ?? steps).length === steps.length &&
  steps.every((step, at) => {
    const rows = found?.[at] ?? [];
    if (!('delete' in step) && deleted?.[at]) return false;
    if (!isRange(step)) return rows.length === 0 && !counts?.[at];
    const isInOrder = rows.every(
      ([key], place) => covers(step, key) && (place === 0 || key > (rows[place - 1] as Row)[0]),
    );
    return isInOrder && rows.length <= (step.limit ?? rows.length);
  });

function firstOf<Item>(items: Iterable<Item>, find: (item: Item) => Contradiction | null): Contradiction | null {
  for (const item of items) {
    const found = find(item);
    if (found !== null) return found;
  }
  return null;
}

const shownRow = ([, value, revision, version]: Row, { keysOnly }: Range = {}): string =>
  `${keysOnly && !value ? 'no value' : shortJson(value ?? '')} (written at revision ${revision}${version == null ? '' : `, version ${version}`})`;

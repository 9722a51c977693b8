/**
 * No model may rely on the habits of Ordeal's own workloads, such as tokens that start at 1 or owners that are strings.
 * So a verdict must stay when owners, keys and values are renamed, or tokens and times are shifted.
 */

import { expect, it } from 'vitest';
import { createRandom } from '../../checker/isolation/test/random-histories.ts';
import { OFFERED_MODELS } from '../../checker/models/registry.ts';
import { isRecord, type Json, type Operation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import { seriesLength } from '../series-length.ts';
import { checkAsFile } from './check-as-file.ts';
import { type ClientMove, type ModelSubject, playMoves, SUBJECTS } from './played-histories.ts';

type Draw = (limit: number) => number;
type Change = (operation: Operation) => Partial<Operation>;
type Changes = Record<string, Change>;
/** Gives different numbers different names. */
type Naming = (number: number) => Json;

const SEEDS_MAX = 40;
const SEEDS = seriesLength({ suite: 4, nightly: SEEDS_MAX });
const LOCKS = ['mutex', 'fenced-lock', 'lock-or-lease', 'lease'];
const MOVES: readonly ClientMove[] = ['change', 'look', 'change', 'look', 'forget', 'stale'];

/** Three owners contend for a lock. A flawed one sometimes grants what it should refuse, or repeats a token. */
function playLock(model: string, draw: Draw, isFlawed: boolean): Operation[] {
  let holder: number | null = null;
  let token = 0;
  return Array.from({ length: 14 }, (_, index): Operation => {
    const owner = draw(3);
    const f = draw(2) === 0 ? 'release' : 'acquire';
    const renews = model === 'lease' && holder === owner;
    const works = holder === (f === 'acquire' ? null : owner) || renews || (isFlawed && draw(5) === 0);
    if (works) holder = f === 'acquire' ? owner : null;
    const hasToken = works && f === 'acquire' && model !== 'mutex';
    if (hasToken && !renews && !(isFlawed && draw(8) === 0)) token++;
    const call = { f, key: 'k', value: `owner-${owner}`, result: hasToken ? token : works };
    const times = { invokedAt: 10 * index, completedAt: 10 * index + 5 };
    return { index, process: owner, outcome: 'ok', error: null, node: null, ...call, ...times };
  });
}

function drawHistory(model: string, seed: number): Operation[] {
  const draw = createRandom(seed);
  const isFlawed = seed % 2 === 1;
  const moves = Array.from({ length: 12 }, () => MOVES[draw(isFlawed ? MOVES.length : 2)] as ClientMove);
  const played = LOCKS.includes(model)
    ? playLock(model, draw, isFlawed)
    : playMoves(SUBJECTS[model] as ModelSubject, moves);
  return played.map((operation) => ({
    ...operation,
    ...(operation.index < 8 && draw(12) === 0 && { outcome: 'info', result: null }),
    ...mapTimes((time) => time * MS)(operation),
  }));
}

const mapTimes =
  (map: (time: number) => number): Change =>
  ({ invokedAt, completedAt }) => ({ invokedAt: map(invokedAt), completedAt: map(Number(completedAt)) });

/** Maps each scalar in the argument and the result. `place` is its field's name, or its position in a list. */
function mapScalars(map: (scalar: Json, place: string | number, f: string) => Json): Change {
  return ({ f, value, result }) => {
    const visit = (item: Json, place: string | number): Json => {
      if (Array.isArray(item)) return item.map(visit);
      if (!isRecord(item)) return map(item, place, f);
      return Object.fromEntries(Object.entries(item).map(([name, inner]) => [name, visit(inner, name)]));
    };
    return { value: visit(value, 'value'), result: visit(result, 'result') };
  };
}

const ORDERED: Record<string, Naming> = { 'from 0': (n) => n - 1, 'around 0': (n) => n - 3, large: (n) => n + 2 ** 40 };
const SCALARS: Record<string, Naming> = {
  ...ORDERED,
  reversed: (n) => 100 - n,
  'as awkward texts': (n) => ['constructor', '__proto__', 'null', 'a,b', '0', ' '][n] ?? `é${n}`,
  'as numbers and their texts': (n) => (n % 2 === 0 ? n : String(n - 1)),
};
const ANY: Record<string, Naming> = { ...SCALARS, 'as objects': (n) => ({ host: n }) };

const forEachNaming = (what: string, namings: Record<string, Naming>, build: (name: Naming) => Change): Changes =>
  Object.fromEntries(Object.entries(namings).map(([how, name]) => [`${what} ${how}`, build(name)]));

const renameNumbers = (
  what: string,
  namings: Record<string, Naming>,
  isMeant: (place: string | number, f: string) => boolean = () => true,
): Changes =>
  forEachNaming(what, namings, (name) =>
    mapScalars((scalar, place, f) => (typeof scalar === 'number' && isMeant(place, f) ? name(scalar) : scalar)),
  );

const renameKeys = (name: string): Change => {
  const renameInside = mapScalars((scalar) => (scalar === 'k' || scalar === 'x' ? name : scalar));
  return (operation) => ({ ...renameInside(operation), key: operation.key === null ? null : name });
};

const FOR_ALL: Changes = {
  'later times': mapTimes((time) => time + 2 ** 45),
  'times around 0': mapTimes((time) => time - 55 * MS),
  'other clients': ({ process }) => ({ process: 70 - 7 * process, node: `host ${9 - process}` }),
  'the key __proto__': renameKeys('__proto__'),
  'the key 0': renameKeys('0'),
};

/** The changes that depend on what a model's arguments and results mean. */
function listChanges(model: string): Changes {
  if (LOCKS.includes(model))
    return {
      ...forEachNaming('owners', ANY, (name) => (operation) => ({ value: name(operation.process) })),
      'processes as owners': () => ({ value: null }),
      'owners with fields in any order': ({ index, process }) => ({
        value: index % 2 === 0 ? { host: 'a', pid: process } : { pid: process, host: 'a' },
      }),
      ...renameNumbers('tokens', { ...ORDERED, quoted: (n) => String(n - 3) }),
    };
  switch (model) {
    case 'semaphore':
      return { 'unnamed owners': () => ({ value: null }) };
    case 'counter':
    case 'pn-counter':
      return renameNumbers('amounts', { negated: (n) => 0 - n, 'in tenths': (n) => n / 10 });
    case 'bank':
      return {
        'named accounts': ({ value, result }) => ({
          value: isRecord(value) ? { ...value, from: 'constructor', to: 'b' } : value,
          result: Array.isArray(result) ? { b: result[1], constructor: result[0] } : result,
        }),
      };
    case 'priority-queue':
      return renameNumbers('priorities', ORDERED);
    case 'list-append':
    case 'rw-register':
    case 'multi-register':
      return renameNumbers('values', SCALARS);
    case 'long-fork':
      return {
        ...renameNumbers('keys', ORDERED, (place) => place === 1),
        ...renameNumbers('values', SCALARS, (place) => place === 2),
      };
    case 'log': {
      const isMessage = (place: string | number, f: string): boolean => place === (f === 'poll' ? 1 : 'value');
      return {
        ...renameNumbers('messages', ANY, isMessage),
        ...renameNumbers('offsets', { shifted: (n) => n + 1000 }, (place, f) => !isMessage(place, f)),
      };
    }
    case 'watch':
      return {
        ...renameNumbers('values', ANY, (place) => place === 'value' || place === 2),
        ...renameNumbers('revisions', { spread: (n) => 1000 * n }, (place) => place === 0),
      };
    case 'etcd':
      return renameNumbers('values', SCALARS, (place) => place === 'value' || place === 1);
    default:
      return renameNumbers('values', ANY);
  }
}

it.each(OFFERED_MODELS)('renaming and shifting keep the verdict of $name', async ({ name: model }) => {
  const options = { model, ...SUBJECTS[model]?.options, ...(model === 'lease' && { holdMs: 1000 }) };
  const outcomes = new Set<string>();
  const differences: Record<string, string> = {};
  const hasBothVerdicts = (): boolean => outcomes.has('pass') && outcomes.has('violation');
  for (let seed = 0; seed < (hasBothVerdicts() ? SEEDS : SEEDS_MAX); seed++) {
    const history = drawHistory(model, seed);
    const { outcome } = await checkAsFile(history, options);
    outcomes.add(outcome);
    for (const [what, change] of Object.entries({ ...FOR_ALL, ...listChanges(model) })) {
      const changed = history.map((operation) => ({ ...operation, ...change(operation) }));
      const checked = await checkAsFile(changed, options);
      if (checked.outcome !== outcome)
        differences[what] ??= `seed ${seed}: ${outcome} became ${checked.error ?? checked.outcome}`;
    }
  }
  expect(differences).toEqual({});
  expect([...outcomes]).toEqual(expect.arrayContaining(['pass', 'violation']));
});

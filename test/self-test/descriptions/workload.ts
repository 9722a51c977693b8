/** A user's own workload of scans, watches or exchanges. It has keys and ranges that the built-in ones never use. */

import type { Judge, Workload } from 'ordeal';
import { scanNameOf } from '../case.ts';
import { thisCase } from '../store/this-case.ts';

/** JavaScript sorts the last two otherwise than their bytes do. */
const LETTERS = ['b', '\uff21', '\u{1f600}'];

const SCAN = scanNameOf(thisCase);

const buildScan = (group: string) => ({ f: SCAN, key: `${group}-a`, value: `${group}-\u{1f680}` });
const buildWatch = (group: string, end = 'z') => ({ f: 'watch', key: `${group}-a`, value: [`${group}-${end}`, 0] });

const findMissingKeys: Judge = (history) => {
  const answered = history.filter(({ outcome }) => outcome === 'ok');
  return answered.flatMap((scan) => {
    if (scan.f !== SCAN) return [];
    const key = scan.key?.replace(/a$/, 'b');
    const wasWritten = answered.some((write) => write.key === key && Number(write.completedAt) < scan.invokedAt);
    const isListed = (scan.result as string[][]).some(([found]) => found === key);
    return wasWritten && !isListed ? [{ text: `${key} is missing`, operations: [scan] }] : [];
  });
};

/** None declares the keys in a scan's answer. */
const STYLES = {
  'built-in-model': { model: 'ordered-map' },
  declared: { judge: findMissingKeys, operations: { scan: { readOnly: true, argument: 'end' } } },
  misdeclared: { judge: findMissingKeys, operations: { scan: { readOnly: true, argument: { to: 'end' } } } },
  undeclared: { judge: findMissingKeys },
  'borrows-name': { judge: findMissingKeys },
} as const;

const scans: Workload = {
  name: 'own-scan',
  ...STYLES[thisCase.ownWorkload ?? 'built-in-model'],
  next({ draw, key, unique }) {
    const group = key();
    const letter = LETTERS[draw(2 * LETTERS.length)];
    return letter === undefined ? buildScan(group) : { f: 'write', key: `${group}-${letter}`, value: unique(group) };
  },
  last: (groups) => groups.map(buildScan),
};

/** Its ranges overlap. A group is retired before the store compacts its feed. */
const watches: Workload = {
  name: 'own-watch',
  model: 'watch',
  operationsPerKey: 40,
  next({ draw, key, unique }) {
    const group = key();
    const end = ['y', 'z'][draw(4)];
    return end === undefined ? { f: 'write', key: `${group}-b`, value: unique(group) } : buildWatch(group, end);
  },
  last: (groups) => groups.flatMap((group) => [buildWatch(group, 'y'), buildWatch(group)]),
};

/** It does not declare that a write returns the previous value. */
const exchanges: Workload = {
  name: 'own-exchange',
  operations: {},
  next({ draw, key: drawKey, unique }) {
    const key = drawKey();
    return draw(2) === 0 ? { f: 'read', key } : { f: 'write', key, value: unique(key) };
  },
  last: (keys) => keys.map((key) => ({ f: 'read', key })),
  judge: (history) =>
    history
      .filter(({ outcome, result }) => outcome === 'ok' && typeof result === 'string')
      .map((call) => ({ text: 'nobody wrote a text', operations: [call] })),
};

export default thisCase.workload === 'register' ? exchanges : thisCase.workload === 'watch' ? watches : scans;

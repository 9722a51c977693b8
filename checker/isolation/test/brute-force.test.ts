import { describe, expect, it } from 'vitest';
import { whyCertificateInvalid } from '../src/certificate/verify.ts';
import { checkIsolation } from '../src/check.ts';
import { isHeld, propagateToStronger, summariseLevels } from '../src/levels/levels.ts';
import { judgeByBruteForce } from './brute-force.ts';
import { buildHistory } from './cases.ts';
import { createRandom, drawHistory } from './random-histories.ts';
import { seriesLength } from './series-length.ts';

const HISTORIES = seriesLength({ suite: 80, nightly: 400 });
const SEED = Number(process.env.ISOLATION_SEED ?? 1);

describe('random histories', () => {
  for (const kind of ['list-append', 'rw-register'] as const)
    it(`satisfy the same levels as by brute force: ${kind}`, () => {
      for (let seed = SEED; seed < SEED + HISTORIES; seed++) {
        const operations = drawHistory(kind, createRandom(seed), 4);
        const history = buildHistory(kind, operations);
        const { strongest, holds, broken, undecided, certificate } = checkIsolation(history, { expect: ['prefix'] });
        const expected = summariseLevels(propagateToStronger(judgeByBruteForce(kind, operations)));
        expect({ seed, strongest, holds, broken, undecided }).toEqual({ seed, ...expected });
        const wrong = certificate === null ? null : whyCertificateInvalid(history, certificate);
        expect({ seed, wrong }).toEqual({ seed, wrong: null });
      }
    });
});

it('finds an order of unread appends for snapshot isolation, although the first guess fails', () => {
  const history = buildHistory('list-append', drawHistory('list-append', createRandom(2340), 9));
  expect(
    whyCertificateInvalid(history, checkIsolation(history, { expect: ['snapshot-isolation'] }).certificate!),
  ).toBeNull();
});

it.each([
  ['list-append', { timeMs: 0 }, /committed$/],
  ['rw-register', { timeMs: 0 }, /committed$|atomic$|^strong-.*causal$/],
  ['list-append', { memoryBytes: 0 }, /committed$|atomic$|causal$/],
  ['rw-register', { memoryBytes: 0 }, /committed$|atomic$/],
] as const)('%s with %j decides the weak levels, and never contradicts brute force', (kind, limits, weak) => {
  for (let seed = SEED; seed < SEED + HISTORIES; seed++) {
    const operations = drawHistory(kind, createRandom(seed), 4);
    const { holds, broken, undecided } = checkIsolation(buildHistory(kind, operations), limits);
    const truth = propagateToStronger(judgeByBruteForce(kind, operations));
    const wrong = [
      ...holds.filter((level) => !isHeld(level, truth, truth)),
      ...broken.filter((level) => isHeld(level, truth, truth)),
      ...undecided.filter((level) => weak.test(level)),
    ];
    expect({ seed, wrong }).toEqual({ seed, wrong: [] });
  }
});

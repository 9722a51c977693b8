import { expect, it } from 'vitest';
import { describeLevels } from '../../../checker/explain/describe-isolation.ts';
import type { LevelName } from '../../../checker/isolation/src/index.ts';

const sentence = (strongest: LevelName, holds: LevelName, ...expected: LevelName[]): string =>
  describeLevels({ strongest, holds: [holds], broken: ['serializable'], undecided: [], expected });

it('a real-time level that holds is reported as expected', () => {
  expect(sentence('read-committed', 'strong-read-committed', 'strong-read-committed')).toBe(
    'read committed is the strongest level that holds, as expected',
  );
});

it('a real-time level is named if only its plain variant holds', () => {
  expect(sentence('read-committed', 'read-committed', 'strong-read-committed')).toBe(
    'read committed is the strongest level that holds; strong read committed was expected',
  );
});

it('with repeated values, the sentence claims only what a single order can prove', () => {
  const undecided: LevelName[] = ['read-uncommitted'];
  const expected: LevelName[] = ['strict-serializable'];
  expect(describeLevels({ strongest: 'none', holds: [], broken: expected, undecided, expected })).toMatch(
    /^strict serializability does not hold;/,
  );
  expect(describeLevels({ strongest: 'none', holds: [], broken: [], undecided, expected })).toMatch(
    /^no level is decided: .* gave up/,
  );
});

it('names an undecided level only if it was expected', () => {
  const undecided = ['strong-snapshot-isolation', 'serializable'] as const;
  const levels = { strongest: 'causal', holds: ['causal'], broken: [], undecided } as const;
  expect(describeLevels({ ...levels, expected: ['serializable'] })).toMatch(/; serializability could not be decided/);
  expect(describeLevels({ ...levels, expected: ['causal'] })).toBe(
    'causal is the strongest level that was proved, as expected',
  );
});

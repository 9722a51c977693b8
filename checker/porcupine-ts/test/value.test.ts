import { expect, it } from 'vitest';
import { Interner } from '../src/value.ts';
import { createRandom } from './histories.ts';

it('numbers values by their first appearance, also an integer that came before the table reached it', () => {
  const random = createRandom(1);
  const interner = new Interner();
  const numbers = new Map<number | string, number>();
  for (let at = 0; at < 5000; at++) {
    const integer = random.nextInt(2000);
    const value = [integer, integer, -integer, integer / 4, String(integer), integer * 2 ** 21][random.nextInt(6)]!;
    expect(interner.idOf(value)).toBe(numbers.getOrInsert(value, numbers.size));
  }
});

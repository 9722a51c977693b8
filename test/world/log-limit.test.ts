import { expect, it } from 'vitest';
import { LogLimit, truncateLogLine } from '../../world/log-limit.ts';

function flood(limit: LogLimit, second: number, lines: number, text = 'line') {
  const passed = { debug: 0, info: 0, warn: 0, error: 0 };
  for (let line = 0; line < lines; line++) limit.pass(second, 'info', text, (level) => passed[level]++);
  return [passed.info, passed.warn];
}

it('passes a debug log whole, and marks where a flood was cut', () => {
  const limit = new LogLimit();
  expect(flood(limit, 0, 20_000)).toEqual([20_000, 0]);
  expect(flood(limit, 1, 30_000)).toEqual([20_000, 1]);
  for (let second = 2; second < 20; second++) flood(limit, second, 20_000);
  expect(flood(limit, 20, 1000)).toEqual([500, 1]);
});

it('long lines are marked as cut, and use up the reserve sooner', () => {
  const limit = new LogLimit();
  const long = truncateLogLine('x'.repeat(5000));
  expect(long).toMatch(/^x{1999}…$/);
  flood(limit, 0, 20_000, long);
  expect(flood(limit, 1, 1000)).toEqual([500, 1]);
});

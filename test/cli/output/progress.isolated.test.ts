import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createStatusLine, createTimedStatusLine } from '../../../cli/output/progress.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function openLine(isTTY: boolean, create = createStatusLine) {
  const written: string[] = [];
  const stream = { isTTY, columns: 10, write: (text: string) => written.push(text) };
  return { written, line: create(stream as unknown as NodeJS.WriteStream, {}) };
}

it('a log gets a line when the state changes, and one each half minute until the work ends', () => {
  const { written, line } = openLine(false);
  line.show(() => 'one');
  line.show(() => 'two', 'failing');
  line.show(() => 'three', 'failing');
  vi.advanceTimersByTime(59_000);
  line.clear();
  vi.advanceTimersByTime(60_000);
  expect(written).toEqual(['two\n', 'three\n']);
});

it('a timed line goes on in a log during one long run', () => {
  const { written, line } = openLine(false, createTimedStatusLine);
  line.show(() => 'try 1');
  vi.advanceTimersByTime(25_000);
  line.clear();
  expect(written).toEqual(['10 s  try 1\n', '20 s  try 1\n']);
});

it('a terminal gets one line that fits, and is erased at the end', () => {
  const { written, line } = openLine(true);
  line.show(() => 'one');
  line.show(() => 'a very long line');
  vi.advanceTimersByTime(100);
  line.clear();
  expect(written.join('').split('\r\x1b[2K')).toEqual(['', 'one', 'a very lo', '']);
});

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Operation } from '../../history/operation.ts';
import { chooseAxisTicks } from '../../reports/axis-ticks.ts';
import {
  chooseAxisScale,
  chooseTimeScale,
  computeDisplayedGap,
  formatDuration,
  formatTime,
  formatTimeRange,
  refineToDistinguish,
  refineToMeasure,
} from '../../reports/times.ts';
import { renderReport } from '../../reports/trial/report.ts';
import { trialOfHistory } from '../../reports/trial/trial-data.ts';
import { judgeWithFixedTiming } from './fixtures.ts';

/** Record durations, from a few logical ticks to months. */
const length = fc.integer({ min: 0, max: 53 }).chain((bits) => fc.integer({ min: 0, max: 2 ** bits - 1 }));

describe('the timestamps of one record', () => {
  test('share one unit, and print differently if they differ', async () => {
    const record = length.chain((end) =>
      fc.record({
        end: fc.constant(end),
        from: fc.integer({ min: 0, max: end }),
        to: fc.integer({ min: 0, max: end }),
        timeless: fc.boolean(),
      }),
    );
    await fc.assert(
      fc.property(record, ({ end, from, to, timeless }) => {
        const scale = refineToDistinguish(chooseTimeScale(end, { timeless }), from, to);
        const texts = [formatTime(from, scale), formatTime(to, scale)];
        const units = texts.map((text) => text.replace(/[\d.,]+/, '#'));
        expect(units[0]).toBe(units[1]);
        expect(texts[0] === texts[1]).toBe(from === to);
        expect(formatTimeRange(from, to, scale).match(/s\b|event/g)).toHaveLength(1);
      }),
    );
  });

  test("have no more decimals than the record's resolution", () => {
    expect(formatTimeRange(0, 4, chooseTimeScale(12))).toBe('0 to 4 ns');
    expect(formatTimeRange(0, 1500, refineToDistinguish(chooseTimeScale(9e5), 0, 1500))).toBe('0 to 2 µs');
    expect(formatTimeRange(70, 120, refineToDistinguish(chooseTimeScale(5e9), 70, 120))).toBe(
      '0.00000007 to 0.00000012 s',
    );
    expect(formatTimeRange(5.411e9, 5.412e9, chooseTimeScale(2e10))).toBe('5.411 to 5.412 s');
    expect(formatTimeRange(7.2e13, 9e13, chooseTimeScale(9e13))).toBe('72,000.000 to 90,000.000 s');
    expect(formatTimeRange(3, 12345, chooseTimeScale(20000, { timeless: true }))).toBe('event 3 to 12,345');
  });

  test('are precise enough to recompute the interval between two', async () => {
    await fc.assert(
      fc.property(length, length, (a, b) => {
        const from = Math.min(a, b);
        const to = Math.max(a, b);
        const between = computeDisplayedGap(from, to, refineToMeasure(chooseTimeScale(to), from, to));
        expect(Math.abs(between - (to - from))).toBeLessThanOrEqual((to - from) / 100 + 1e-6 * to);
      }),
    );
  });

  test('give distinct axis labels', async () => {
    await fc.assert(
      fc.property(length, fc.integer({ min: 1, max: 2000 }), fc.boolean(), (end, width, timeless) => {
        const { at, step } = chooseAxisTicks(0, Math.max(1, end), width);
        const texts = at.map((tick) => formatTime(tick, chooseAxisScale(chooseTimeScale(end, { timeless }), step)));
        expect(new Set(texts).size).toBe(texts.length);
        expect(at.length).toBeLessThanOrEqual(2 + width / 75);
      }),
    );
  });
});

test('a duration gets a suitable unit', () => {
  const shown = [0, 7, 4_200, 1.5e6, 2.5e9, 125e9, 3600e9, 7200e9, 18_000e9, 20_000e9, 2 * 86400e9, 100.5 * 86400e9];
  expect(shown.map(formatDuration)).toEqual([
    '0 s',
    '7 ns',
    '4.2 µs',
    '1.5 ms',
    '2.5 s',
    '2 min 5 s',
    '60 min',
    '2 h',
    '5 h',
    '5 h 33 min',
    '2 d',
    '100 d 12 h',
  ]);
});

describe('the page of a record of a few ticks', () => {
  const read = (at: number, end: number, result: number): Omit<Operation, 'index'> => ({
    process: 1,
    f: 'read',
    key: 'x',
    value: null,
    outcome: 'ok',
    result,
    error: null,
    invokedAt: at,
    completedAt: end,
    node: null,
  });
  const page = async (...operations: readonly Omit<Operation, 'index'>[]): Promise<string> => {
    const record = operations.map((operation, index) => ({ ...operation, index }));
    return renderReport(trialOfHistory('ticks', record, await judgeWithFixedTiming(record), {}, []));
  };

  test('has one unit, and no rates over time', async () => {
    const text = await page(read(0, 4, 5), { ...read(9, 12, 0), f: 'write', value: 5, result: null });
    expect(text).toContain('from 0 to 4 ns returned 5');
    expect(text).toContain('>12 ns<');
    expect(text).not.toContain('id="charts-root"');
    expect(text).not.toContain('id="at-a-glance"');
    expect(text.slice(0, text.indexOf('id="page-record"'))).not.toMatch(/[\d.]+ s</);
  });

  test('shows a single moment once', async () => {
    const text = await page(read(7, 7, 3));
    const axis = [...text.slice(text.indexOf('class="narrow-only')).matchAll(/class="time"[^>]*>([^<]*)</g)].map(
      ([, mark]) => mark,
    );
    expect(axis).toEqual(['7 ns']);
    expect(text).toContain(', at 7 ns<');
  });
});

/** The lines that the charts draw, read as a viewer would and compared with the records of simulated trials. */

import { expect, test } from 'vitest';
import { isObservedMismatch } from '../../../checker/models/mismatch.ts';
import { buildPlots, type Datum, type Plot } from '../../../reports/browser/plots.ts';
import { buildClockLines } from '../../../reports/trial/page-data/clocks.ts';
import { computeChartSeries } from '../../../reports/trial/page-data/series.ts';
import type { TrialData } from '../../../reports/trial/trial-data.ts';
import { seriesLength } from '../../series-length.ts';
import { simulateReportData } from '../simulated.ts';

function plots({ operations, faults, nodeEvents, trial }: TrialData): readonly Plot[] {
  const series = computeChartSeries(operations, faults, nodeEvents, trial.durationNs);
  return buildPlots({ series, clocks: buildClockLines(nodeEvents, trial) });
}

/** A chart's lines by their labels. Each colour is its own name. */
function linesOf(data: TrialData, title: string) {
  const palette = new Proxy({}, { get: (_, name) => name }) as Parameters<Plot['datasets']>[0];
  const plot = plots(data).find((one) => one.title === title);
  return new Map(plot?.datasets(palette).map((line) => [line.label, line]));
}

/** The height of a line that joins its points straight. Null in a gap. */
function heightAt(points: readonly Datum[] = [], ns: number): number | null {
  const x = ns / 1e9;
  const next = points.findIndex((point) => point.x > x);
  const a = points[next - 1];
  const b = points[next];
  if (a === undefined || b === undefined || a.y === null || b.y === null) return null;
  return a.y + ((b.y - a.y) * (x - a.x)) / (b.x - a.x);
}

test('the clock chart equals the recorded offset at every moment', async () => {
  const seen = { jumps: 0, drifts: 0 };
  for (let seed = 1; seed <= 6; seed++) {
    const data = await simulateReportData({ seed, faults: ['clock'], timeMs: 6000, ratePerSecond: 10 });
    const lines = linesOf(data, 'Clock offsets');
    for (const node of new Set(data.faults.flatMap(({ targets }) => targets))) {
      const settings = data.nodeEvents
        .filter((event) => event.node === node && event.kind === 'clock')
        .map(({ at, detail }) => ({ at, ...(detail as { offsetNs: number; ratePpm: number }) }));
      const moments = Array.from({ length: 200 }, (_, i) => (data.trial.durationNs * i) / 200);
      for (const at of [...moments, ...settings.flatMap(({ at }) => [at - 1000, at + 1000])]) {
        const last = settings.findLast((setting) => setting.at <= at);
        const offsetNs = last === undefined ? 0 : last.offsetNs + ((at - last.at) * last.ratePpm) / 1e6;
        expect(heightAt(lines.get(node)?.data, at), `seed ${seed}, ${node} at ${at}`).toBeCloseTo(offsetNs / 1e6, 4);
      }
      seen[settings[0]?.ratePpm === 0 ? 'jumps' : 'drifts']++;
    }
  }
  expect(Math.min(seen.jumps, seen.drifts)).toBeGreaterThan(1);
});

test('the clock chart begins at the first record if the clocks were skewed from the start', async () => {
  const simulation = { clock: { offsetMaxNs: 1e9, rateMaxPpm: 0 } };
  const plain = await simulateReportData({ seed: 1, faults: ['clock'], timeMs: 3000, ratePerSecond: 10 });
  const data = { ...plain, trial: { ...plain.trial, spec: { simulation } } };
  const first = data.nodeEvents.find(({ kind }) => kind === 'clock');
  expect(linesOf(data, 'Clock offsets').get(first?.node)?.data[0]?.x).toBe((first?.at ?? 0) / 1e9);
});

test('availability is 0 where clients wait unanswered, and 100 in a trial without faults', async () => {
  let outages = 0;
  for (let seed = 1; seed <= seriesLength({ suite: 2, nightly: 5 }); seed++) {
    const data = await simulateReportData({ seed, faults: ['partition', 'pause'], timeMs: 5000, ratePerSecond: 100 });
    const { operations, trial } = data;
    const { binNs } = computeChartSeries(operations, [], [], trial.durationNs).availability;
    const line = linesOf(data, 'Availability').get('answered')?.data;
    const answers = operations.filter((one) => one.outcome === 'ok' || isObservedMismatch(one));
    for (let at = 1; at < trial.durationNs; at += 7e6) {
      const from = at - binNs;
      const to = at + binNs;
      const waits = operations.some((one) => one.invokedAt < from && (one.completedAt ?? to + 1) > to);
      if (!waits || answers.some(({ completedAt }) => (completedAt ?? 0) >= from && (completedAt ?? 0) <= to)) continue;
      expect(heightAt(line, at), `seed ${seed} at ${at}`).toBe(0);
      outages++;
    }
  }
  expect(outages).toBeGreaterThan(50);
  const calm = await simulateReportData({ seed: 1, faults: [], timeMs: 300, clients: 1 });
  const heights = linesOf(calm, 'Availability')
    .get('answered')
    ?.data.flatMap(({ y }) => y ?? []);
  // The first client waits for the first election.
  expect(new Set(heights?.slice(heights.indexOf(100)))).toEqual(new Set([100]));
});

test('each kind of operation has a latency chart, with a colour for each quantile and numbers around a constant', async () => {
  const data = await simulateReportData({ seed: 1, faults: [], timeMs: 500 });
  const lasting = ({ f }: { f: string }): number => (f === 'read' ? 1e6 : 30e6);
  const operations = data.operations.map((one) => ({ ...one, completedAt: one.invokedAt + lasting(one) }));
  for (const [kind, ms] of [
    ['read', 1],
    ['write', 30],
  ] as const) {
    const lines = [...linesOf({ ...data, operations }, `Latency of ok answers: ${kind}`).values()];
    expect(new Set(lines.map(({ borderColor }) => borderColor)).size).toBe(4);
    expect(new Set(lines.flatMap((line) => line.data.flatMap(({ y }) => y ?? [])))).toEqual(new Set([ms]));
  }
  const reads = plots({ ...data, operations: operations.filter(({ f }) => f === 'read') });
  expect(reads.flatMap(({ decades }) => (decades ? [decades] : []))).toEqual([
    [-1, 1],
    [-1, 1],
  ]);
});

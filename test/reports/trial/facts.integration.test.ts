/** In a real browser: the parts of a page that state the same fact agree. */

import { writeFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { because } from '../../../history/reasons/reason.ts';
import { summarizeForComparison } from '../../../reports/comparison/compared-trial.ts';
import { renderComparison } from '../../../reports/comparison/page.ts';
import { type TrialData, trialOfHistory } from '../../../reports/trial/trial-data.ts';
import { suggestHunt } from '../../../trial/remedy.ts';
import { addCrashCause } from '../../../world/lifecycle/crash-cause.ts';
import { lacks } from '../../needs.ts';
import { until } from '../../until.ts';
import { memoize, withVerdict } from '../fixtures.ts';
import { anomaly } from '../records.ts';
import { useReportPages } from '../report-pages.ts';
import { simulateReportData } from '../simulated.ts';

type Step = readonly [f: string, value: Json, result: Json];

/** One operation for each client, all at once. */
async function checkHistory(model: string, steps: readonly Step[]): Promise<TrialData> {
  const operations = steps.map(([f, value, result], index): Operation => {
    const call = { index, process: index, f, key: null, value, result, invokedAt: 0, completedAt: 1e6 };
    return { ...call, outcome: 'ok', error: null, node: null };
  });
  const data = trialOfHistory('history.csv', operations, await judge(operations, { model }), {}, []);
  return { ...data, placeOf: (index) => `line ${index + 1}` };
}

const withLocalReads = (seed: number, timeMs: number) => () =>
  simulateReportData({ nodes: 5, bugs: ['leader-local-read'], seed, timeMs });

const pass = memoize(async () => {
  const data = await simulateReportData({ nodes: 5, seed: 7, faults: ['kill', 'pause'], keys: 12, ratePerSecond: 50 });
  return { ...data, ...suggestHunt({ ...data.trial, provenance: { huntArgs: ['--world', 'simulator'] } }) };
});

async function crash(): Promise<TrialData> {
  const data = await pass();
  const frames = Array.from({ length: 20 }, (_, at) => `#${at} 0x59aad9 in frame_${at}+9`);
  const exit = { node: 'n1', program: './store', name: 'signal SIGABRT', cause: '' };
  const reason = addCrashCause(because('program-exited', { ...exit, output: `its last lines: ${frames.at(-1)}` }), [
    'Segmentation fault',
    ...frames,
  ]);
  const facts = { reason: reason.text, codedReason: reason, detail: { node: 'n1' } };
  const crashed = anomaly(5, { violation: 'crash', shape: 'crash', facts });
  const stack = [
    { function: 'on_fatal_signal', file: 'src/main.c', line: 301 },
    { function: '<signal handler called>', file: '', line: 0 },
    { function: 'slab_alloc', file: 'build/src/./lib/pool.c', line: 71 },
  ];
  const crashes = [{ at: crashed.at, node: 'n1', signal: 'SIGABRT', stack }];
  return {
    ...withVerdict(data, { ...data.verdict, outcome: 'violation', anomalies: [crashed] }),
    io: { events: [], total: 0, nativeStacks: { crashes, stripped: [] } },
  };
}

async function scripted(): Promise<TrialData> {
  const data = await pass();
  const { coverage = expect.unreachable() } = data.verdict;
  const load = { asked: 2, ran: 2, ok: 2, firstScripted: 0 };
  return { ...data, verdict: { ...data.verdict, coverage: { ...coverage, load } } };
}

const SHARED = Array.from({ length: 25 }, (_, at) => at + 1);
const sets = () =>
  checkHistory('set', [
    ...[...SHARED, 26, 29].map((element): Step => ['add', element, null]),
    ['read', null, [...SHARED, 26]],
    ['read', null, [...SHARED, 29]],
  ]);

/** Each transaction misses the append of the one on the line before it, so the cycle runs against the file. */
const cycle = () =>
  checkHistory(
    'list-append',
    [0, 1, 2].map((at): Step => {
      const append = ['append', `x${(at + 1) % 3}`, 10 + at];
      return ['txn', [['r', `x${at}`, null], append], [['r', `x${at}`, []], append]];
    }),
  );

const textIn = (page: Page, selector: string): Promise<string> => page.locator(selector).first().innerText();

describe.skipIf(lacks('chromium'))('a report', () => {
  const makers = {
    noticed: withLocalReads(3, 30_000),
    unnoticed: withLocalReads(10, 30_000),
    pass,
    scripted,
    crash,
    sets,
    cycle,
  };
  const { open, pathOf, sharedTab } = useReportPages(makers);

  it.each(['noticed', 'unnoticed'])('has the node and the answer of a %s stale read in its details', async (name) => {
    const { page, troubles } = await open(name);
    const [, node, answer] = /\(via (n\d)\) returned (\d+)/.exec(await textIn(page, 'h1')) ?? [];
    await page.locator('svg.lanes:visible g.wrong .bar').click();
    expect(await textIn(page, '#proof-details')).toMatch(new RegExp(`answer\\s+${answer}\\s.*node\\s+${node}\\b`, 's'));
    const entry = /before applying entry (\d+)/.exec(await textIn(page, 'header'))?.[1];
    expect(await textIn(page, '.raft-logs thead .named')).toBe(entry);
    const row = page.locator('.raft-logs tbody tr', { hasText: 'applied up to' });
    expect(await row.locator('b').innerText()).toBe(node);
    expect(await row.locator('.named .committed').count()).toBe(0);
    expect(await page.locator('#log').count()).toBe(1);
    expect(troubles).toEqual([]);
  });

  it('leads with what clients saw, and gives the broken rule as its cause', async () => {
    const { page } = await open('noticed');
    expect(await textIn(page, '.shape')).toBe('Stale read');
    expect(await textIn(page, 'header')).toMatch(
      /although .* had been acknowledged earlier\.\s+Cause: n2 answered a read/,
    );
    expect(await textIn(page, '#cause')).toContain('Cause: Read from an old state');
  });

  it('names the signal and the frame of a crash, and quotes the output further down', async () => {
    const { page } = await open('crash');
    expect(await textIn(page, 'h1')).toBe('n1 crashed with SIGABRT (Segmentation fault) in slab_alloc (pool.c:71).');
    expect(await textIn(page, '.proof')).toContain('frame_19');
  });

  it('names the elements in which two long reads differ', async () => {
    const { page } = await open('sets');
    expect(await textIn(page, 'h1')).toMatch(/found 29 but not 26, and .* found 26 but not 29/);
    expect(await page.locator('svg.lanes:visible').textContent()).toContain('has 26, lacks 29');
  });

  it('names a key and a value of a cycle, and lists its lines in the order of the picture', async () => {
    const { page } = await open('cycle');
    const headline = await textIn(page, 'h1');
    expect(headline).toMatch(/read x\d without the append of 1\d/);
    const drawn = (await page.locator('.proof svg:visible').first().textContent())?.match(/line \d/g) ?? [];
    expect(headline.match(/line \d/g)).toEqual([...new Set(drawn)]);
  });

  it('applies the key and the search together, and k1 does not find k10', async () => {
    const { page } = await open('pass');
    const search = async (text: string, expected: RegExp): Promise<void> => {
      await page.fill('#search', text);
      const rows = page.locator('#operations-root tbody tr');
      const match = async () => (await rows.allInnerTexts()).map((row) => expected.test(row));
      await until(async () => [...new Set(await match())].join() === 'true', `only rows like ${expected}`);
    };
    await search('k1', /\bk1\b/);
    await page.selectOption('#key-focus', '=k4');
    const { node } = (await pass()).operations.findLast(({ key }) => key === 'k4') ?? {};
    await search(`${node}`, new RegExp(`\\bk4\\b.*\\b${node}\\b`, 's'));
    expect(await textIn(page, '.tally')).toMatch(/found on k4$/);
  });

  it('has a row for each fault that the verdict counts, with no silence longer than the fault', async () => {
    const { page } = await open('pass');
    const cells = await page.locator('[aria-label=Faults] tbody tr').allInnerTexts();
    const rows = cells.map((row) => row.split('\t'));
    const counted = /with (\d+) faults/.exec(await textIn(page, 'h1'))?.[1];
    expect(rows.filter((row) => row[3]?.includes('yes'))).toHaveLength(Number(counted));
    const toMs = (text = ''): number => Number.parseFloat(text) * (text.endsWith(' s') ? 1000 : 1);
    for (const [, , lasted, , , silence] of rows) expect(toMs(silence)).toBeLessThanOrEqual(toMs(lasted));
  });

  it('suggests a hunt after a pass, which also deletes keys', async () => {
    const { page } = await open('pass');
    expect(await textIn(page, '.repeat code')).toMatch(/ordeal hunt --world simulator$/);
    expect(await page.locator('header').textContent()).toContain('To test deletes, run');
  });

  it('gives a copy button its own name back', async () => {
    const { page } = await open('scripted');
    const button = page.locator('button.copy', { hasText: 'Copy the steps' });
    await button.click();
    await button.waitFor({ state: 'detached' });
    await button.waitFor();
  });

  it('has the clock of its comparison, which takes a mismatch for an answer', async () => {
    const data = await pass();
    const result = summarizeForComparison({ name: 'raft', summary: '' }, data, null, 30e9);
    const served = data.operations.filter(({ outcome, error }) => outcome === 'ok' || error === 'mismatch');
    expect(served.some(({ outcome }) => outcome === 'fail')).toBe(true);
    expect(result.unanswered).toBe(data.operations.length - served.length);
    const settings = { nodes: 5, clients: 15, timeMs: 30_000, seed: 7, command: 'ordeal compare' };
    const trials = [result, { ...result, system: 'slow', beganAt: 2e9 }];
    writeFileSync(
      pathOf('comparison.html'),
      renderComparison({ ...settings, trials, workload: { name: '', summary: '' } }),
    );
    const { page } = await sharedTab().load(pathOf('comparison.html'));
    const starts = (await page.locator('tbody tr').first().locator('td div:first-child .n').allInnerTexts()).map(
      Number.parseFloat,
    );
    const inReport = Number(((result.periods[0]?.startedAt ?? 0) / 1e9).toFixed(1));
    expect(starts).toEqual([inReport, inReport]);
  });

  it.each(Object.keys(makers))('%s fits a phone in dark mode', async (name) => {
    const { page, troubles } = await open(name, { width: 375, dark: true });
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(375);
    expect(troubles).toEqual([]);
  });
});

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { NOTHING_MEASURED } from '../../../history/store/nightly-run.ts';
import { renderIndex } from '../../../reports/nightly/index-page.ts';
import { buildNightlyPage } from '../../../reports/nightly/page-data.ts';
import { quoteForPosixShell } from '../../../runtime/shell-quoting.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { lacks } from '../../needs.ts';
import { follow, launchBrowser, openTab, type Tab } from '../../reports/browser.ts';
import { until } from '../../until.ts';
import { buildFailedItem, buildItem, buildNightlyRun } from './records.ts';

interface AxeResult {
  readonly violations: readonly { readonly id: string; readonly nodes: readonly { readonly html: string }[] }[];
}

const measures = {
  ...NOTHING_MEASURED,
  operations: 7000,
  checkMs: 50,
  p50Ns: 1e6,
  p99Ns: 1e7,
  recoveryNs: 2e8,
  faults: 3,
  faultsBit: 3,
};
const canary = buildItem({
  id: 'canary/simulator/no-dedupe',
  kind: 'canary',
  measures: { ...measures, detectedMs: 900 },
});
const items = [
  canary,
  buildItem({ measures, report: 'reports/one.html' }),
  ...Array.from({ length: 9 }, (_, at) =>
    buildFailedItem('violation', 'stale read', {
      id: `trial/v${at}`,
      measures,
      report: 'reports/one.html',
      bundle: 'bundles/v.ordeal',
      again: 'npx ordeal repro bundles/v.ordeal',
    }),
  ),
  buildFailedItem('vacuous', 'too little', { id: 'trial/vac' }),
  buildFailedItem('unknown', 'out of time', { id: 'trial/unk' }),
  buildFailedItem('broken', `node n1 did not start: ${'x'.repeat(300)}`, { id: 'trial/b' }),
  buildItem({ id: 'trial/later', state: 'not-run', outcome: null, sentence: 'not run' }),
  buildItem({ id: 'hunt', kind: 'hunt', measures: { ...measures, seeds: 3000 } }),
];
const earlier = [
  buildNightlyRun(1, [buildItem({ measures }), canary], { commit: 'aaaaaaaaaaaa' }),
  buildNightlyRun(2, [buildFailedItem('violation', 'something else', { measures })]),
];
const commits = Array.from({ length: 20 }, (_, at) => ({
  commit: `${100_000_000_000 + at}`,
  title: `<b>${'x'.repeat(at * 5)}`,
}));
const commitLogs = [{ from: 'aaaaaaaaaaaa', to: 'abcdef012345', count: 120, commits }];

let browser: Browser;
let tab: Tab;
beforeAll(async () => {
  browser = await launchBrowser();
  tab = await openTab(browser);
});
afterAll(() => browser?.close());

function writeResults(): string {
  const directory = scratchDirectory();
  mkdirSync(join(directory, 'reports'));
  writeFileSync(join(directory, 'reports', 'one.html'), '<!doctype html><title>one</title>');
  const file = join(directory, 'index.html');
  writeFileSync(file, renderIndex(buildNightlyPage(buildNightlyRun(3, items, { commitLogs }), earlier)));
  return file;
}

describe.skipIf(lacks('chromium'))('the page of a night in a browser', () => {
  it.each([
    [1180, false],
    [1180, true],
    [360, true],
  ])('%i wide, dark: %s, fits, is accessible, and makes no requests', async (width, dark) => {
    const { page, troubles } = await tab.load(writeResults(), { width, dark });
    expect(await page.locator('h1').textContent()).toContain(': 1 violation ');
    expect(await page.evaluate('document.documentElement.scrollWidth <= window.innerWidth')).toBe(true);
    expect(troubles).toEqual([]);
    // The page's CSP forbids other scripts, so the checker is injected from outside.
    await page.evaluate('for (const fold of document.querySelectorAll("details")) fold.open = true');
    const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
    const result = await page.evaluate<AxeResult>(`${axe}; axe.run(document)`);
    expect(result.violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`)).toEqual([]);
  });

  it('opens with the commits since the last pass, and one command', async () => {
    const { page } = await tab.load(writeResults(), { width: 375 });
    const group = page.locator('.failure-group').first();
    expect(await group.locator('h2').first().textContent()).toMatch(/^New since a+: 1 failure and 120 commits$/);
    expect(await group.locator('.commits li:visible').count()).toBe(12);
    expect(await group.locator('.commits li').first().textContent()).toBe('100000000000 <b>');
    expect(await group.locator('.command:visible code').allTextContents()).toEqual([
      expect.stringMatching(/v\.ordeal'? --bisect-from a+$/),
    ]);
  });

  it('offers a command with the bundle’s whole path, which works in any folder', async () => {
    const file = writeResults();
    const { page } = await tab.load(file);
    const copy = page.locator('.failure-group button').first();
    expect(await copy.getAttribute('data-copy')).toBe(
      `npx ordeal repro ${quoteForPosixShell(`${dirname(file)}/bundles/v.ordeal`)} --bisect-from aaaaaaaaaaaa`,
    );
    // A timer would put the old label back, perhaps before a busy machine has read the new one.
    await page.evaluate('void (window.setTimeout = () => 0)');
    await copy.click();
    await until(async () => (await copy.textContent()) === 'Copied', 'the button to say "Copied"');
  });

  it('links from a failure to its report', async () => {
    const { page } = await tab.load(writeResults());
    await follow(page.locator('.failure a').first());
    expect(await page.title()).toBe('one');
  });
});

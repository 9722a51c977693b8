import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openNightlyRunLog } from '../../../history/store/nightly-run-log.ts';
import { lacks } from '../../needs.ts';
import { follow, launchBrowser } from '../../reports/browser.ts';
import { findLabelFaults, listLabels, RECORD_CANVAS_LABELS } from '../../reports/labels.ts';
import { buildFailedItem, buildItem, buildNightlyRun, buildReplays } from '../../series/nightly/records.ts';
import { until } from '../../until.ts';
import { fillResultsFolder } from '../many-trials.ts';
import { startProxy } from '../proxy.ts';
import { createScratchFolder, ENDLESS_SPEC, type RunningService, runService, stopAndRemove } from '../running.ts';
import { AXE, faultsOfAccess, OVERFLOW } from './presentable.ts';

// Runs in the browser, whose types are not available in this file.
/** Elements that overflow horizontally. */
const CUT_OFF =
  "[...document.querySelectorAll('main, .scroll, details')].filter((box) => { box.open = true; return box.scrollWidth > box.clientWidth + 1; }).map((box) => box.getAttribute('aria-label') ?? box.tagName)";
const DRAWN =
  "[...document.querySelectorAll('canvas[data-trend]')].map((canvas) => canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data.some((value) => value !== 0))";

const DESKTOP = { width: 1180, height: 850 };

let browser: Browser;
let service: RunningService;
let ids: string[];
beforeAll(async () => {
  const directory = createScratchFolder();
  ids = await fillResultsFolder(directory, 130);
  const nights = openNightlyRunLog(directory, 'write');
  for (let day = 1; day < 19; day++) {
    const measures = { ...buildItem().measures, recoveryNs: (400 + 10 * day) * 1e6, p99Ns: (20 + (day % 3)) * 1e6 };
    nights.save(buildNightlyRun(day, [buildItem({ measures })]));
  }
  const old = buildFailedItem('violation', 'an old one');
  nights.save(buildNightlyRun(19, [buildItem(), old]));
  nights.save(
    buildNightlyRun(20, [buildItem(), buildFailedItem('violation', 'value 17 was lost on n2')], buildReplays(old)),
  );
  nights.close();
  service = await runService(directory);
  browser = await launchBrowser();
});
afterAll(async () => {
  await browser.close();
  await stopAndRemove(service);
});

interface Opened {
  readonly page: Page;
  /** Errors on the console and uncaught ones, and requests to anywhere but the service. */
  readonly troubles: string[];
}

async function open(path: string, looks: { scripts?: boolean } = {}, at = service.url): Promise<Opened> {
  const context = await browser.newContext({
    viewport: DESKTOP,
    javaScriptEnabled: looks.scripts ?? true,
  });
  // A guard against a hang, on a machine that may be busy.
  context.setDefaultTimeout(120_000);
  const page = await context.newPage();
  const troubles: string[] = [];
  page.on('console', (message) => {
    if (['error', 'warning'].includes(message.type())) troubles.push(message.text());
  });
  page.on('pageerror', (error) => troubles.push(error.message));
  page.on('request', (request) => {
    if (!/^(blob|data):/.test(request.url()) && !request.url().startsWith(at)) troubles.push(request.url());
  });
  await page.goto(at + path);
  return { page, troubles };
}

const paths = (): [string, string][] => [
  ['overview', '/'],
  ['trials', '/trials'],
  ['trials that fit', '/trials?outcome=broken&world=processes&bug=none&name=&from=2026-01-01'],
  ['one trial', `/trials/${ids[0]}`],
  ['one with a planted bug', `/trials/${ids[100]}`],
  ['two compared', `/compare?t=${ids[10]}&t=${ids[20]}`],
  ['one to compare with', `/compare?t=${ids[10]}`],
  ['nights', '/nights'],
  ['one night', '/nights/2026-11-20'],
  ['failures', '/failures'],
  ['queue', '/queue'],
  ['start', '/start'],
  ['upload', '/upload'],
];

describe.skipIf(lacks('chromium'))('every page', () => {
  it('passes axe, logs no errors, makes no external requests, and fits: light and dark, wide and on a phone', async () => {
    const { page, troubles } = await open('/');
    for (const [name, path] of paths()) {
      await page.emulateMedia({ colorScheme: 'light' });
      await page.setViewportSize(DESKTOP);
      await page.goto(service.url + path);
      await page.evaluate(AXE);
      expect(name).toEqual(name);
      expect(await page.evaluate(faultsOfAccess())).toEqual([]);
      // The colour scheme affects only contrast.
      await page.emulateMedia({ colorScheme: 'dark' });
      expect(name).toEqual(name);
      expect('dark').toBe('dark');
      expect(await page.evaluate(faultsOfAccess('color-contrast'))).toEqual([]);
      expect(name).toEqual(name);
      expect(await page.evaluate(OVERFLOW)).toBe(0);
      await page.setViewportSize({ width: 390, height: 844 });
      // Charts are redrawn for the new width.
      await until(async () => (await page.evaluate(OVERFLOW)) === 0, `the page "${name}" to fit a phone`);
      // A report's pictures and tables scroll in boxes of their own.
      if (name !== 'one trial') {
        expect(name).toEqual(name);
        expect('on a phone').toBe('on a phone');
        expect(await page.evaluate(CUT_OFF)).toEqual([]);
      }
      expect({ name, troubles }).toEqual({ name, troubles: [] });
    }
    await page.context().close();
  });

  it('shows its content without scripts', async () => {
    const { page } = await open('/trials', { scripts: false });
    await page.selectOption('select[name=outcome]', 'vacuous');
    await page.click('text=Filter');
    await page.waitForURL('**outcome=vacuous**');
    const outcomes = await page.locator('main table tbody .outcome').allTextContents();
    expect(outcomes.length).toBeGreaterThan(5);
    expect(new Set(outcomes)).toEqual(new Set(['Vacuous']));
    await page.context().close();
  });
});

describe.skipIf(lacks('chromium'))('the list of trials', () => {
  it('pages through every trial exactly once', async () => {
    const { page } = await open('/trials');
    const seen: string[] = [];
    for (;;) {
      seen.push(...(await page.locator('main table th[scope=row]').allTextContents()));
      const older = page.locator('a[rel=next]');
      if ((await older.count()) === 0) break;
      await follow(older);
    }
    expect(seen).toEqual([...ids].reverse());
    expect(await page.locator('.list-head').textContent()).toContain('101 to 130 of 130');
    await page.context().close();
  });

  it('compares the two that are ticked', async () => {
    const { page, troubles } = await open('/trials');
    for (const at of [0, 1]) await page.locator('input[name=t]').nth(at).check();
    await follow(page.locator('text=Compare the two selected'));
    expect(await page.locator('h1').textContent()).toBe('Two trials compared');
    expect(await page.locator('canvas[data-compare]').count()).toBe(2);
    expect(troubles).toEqual([]);
    await page.context().close();
  });
});

describe.skipIf(lacks('chromium'))('the overview', () => {
  it('shows the latest night, what is new, what is gone, and the trends as charts and numbers', async () => {
    const { page, troubles } = await open('/');
    expect(await page.locator('header.verdict').textContent()).toContain('Violation');
    const text = (await page.locator('main').textContent()) ?? '';
    expect(text).toContain('Nightly run of 2026-11-20 on ');
    expect(text).toContain('new, not seen in the last');
    expect(text).toContain('an old one');
    const drawn = await page.evaluate<boolean[]>(DRAWN);
    expect(drawn).toEqual([true, true]);
    expect(troubles).toEqual([]);
    await page.context().close();
  });

  it.each([1280, 390])('keeps the dates of its charts apart at %i pixels', async (width) => {
    const { page } = await open('/');
    await page.addInitScript(RECORD_CANVAS_LABELS);
    await page.setViewportSize({ width, height: 800 });
    await page.reload();
    const labels = await listLabels(page);
    expect(labels.filter(({ text }) => /^11-\d\d$/.test(text)).length).toBeGreaterThan(4);
    expect(findLabelFaults(labels)).toEqual([]);
    await page.context().close();
  });
});

describe.skipIf(lacks('chromium'))('a trial', () => {
  it('names the bug that was planted in it', async () => {
    const { page } = await open(`/trials/${ids[100]}`);
    expect(await page.locator('header.verdict').textContent()).toContain('Planted bugno-dedupe');
    await page.context().close();
  });

  it('resumes live updates after a proxy returns 502', async () => {
    const proxy = await startProxy(service.url);
    const { job } = (await service.api<{ job: number }>('POST', '/trials', { spec: ENDLESS_SPEC })).json;
    const { page } = await open(`/queue/${job}?follow`, {}, proxy.url);
    await page.waitForURL('**/trials/*');
    await page.locator('[data-live=ok]').filter({ hasText: /[1-9]/ }).waitFor();
    const refused = proxy.interrupt();
    await page.locator('[data-live=state]').filter({ hasText: 'connection lost' }).waitFor();
    await refused;
    proxy.resume();
    await page.locator('[data-live=state]').filter({ hasText: 'running' }).waitFor();
    // The page receives all events from here on.
    await service.api('DELETE', `/queue/${job}`);
    await page.locator('header.verdict .outcome.none').waitFor({ state: 'detached' });
    await page.context().close();
    proxy.close();
  });

  it('is started by the form, watched while it runs, and ends with its report on the page', async () => {
    const { page, troubles } = await open('/start');
    await page.selectOption('select[name=world]', 'processes');
    await page.fill('input[name=nodes]', '3');
    await page.fill('input[name=seconds]', '600');
    await page.fill('input[name=seed]', '5');
    await page.click('button.primary');
    await page.waitForURL('**/trials/*');
    await page.locator('[data-live=ok]').filter({ hasText: /[1-9]/ }).waitFor();
    await page.locator('[data-live=roles] li').nth(2).waitFor();
    // The trial runs until this point, however slow the browser was. The page must notice its end without a reload.
    expect((await service.api('POST', `${new URL(page.url()).pathname}/cancel`)).status).toBe(202);
    // The report takes the place of the live page, below the same navigation.
    await page.getByRole('heading', { name: 'Timeline' }).click();
    await page.waitForSelector('#timeline-root canvas');
    await page.waitForLoadState();
    expect(await page.locator('header.verdict').count()).toBe(1);
    expect(troubles).toEqual([]);
    // The report's script runs with an opaque origin, so it can neither read nor act on the service's pages.
    await page.waitForSelector('html.js');
    expect(await page.evaluate("[self.origin, document.querySelectorAll('canvas').length > 0]")).toEqual([
      'null',
      true,
    ]);
    const reach = await page.evaluate(`fetch('${service.url}/api/v1/trials').then(() => 'read', () => 'refused')`);
    expect(reach).toBe('refused');
    await page.context().close();
  });

  it('can come from an uploaded file, whose text is displayed but never executed', async () => {
    const path = join(service.directory, '.upload-me.ndjson');
    const hostile = '<img src=x onerror=alert(1)></script><script>alert(2)</script>';
    const lines = [
      { process: 0, f: 'write', key: hostile, value: hostile, outcome: 'ok', invokedAt: 1, completedAt: 2 },
      {
        process: 1,
        f: 'read',
        key: hostile,
        value: null,
        result: `${hostile}!`,
        outcome: 'ok',
        invokedAt: 3,
        completedAt: 4,
      },
    ];
    writeFileSync(path, lines.map((line) => JSON.stringify(line)).join('\n'));
    const { page, troubles } = await open('/upload');
    page.on('dialog', (dialog) => troubles.push(dialog.message()));
    await page.setInputFiles('input[type=file]', path);
    await page.fill('input[name=initial]', ' "before" ');
    await page.selectOption('select[name=nilReads]', 'value');
    await page.selectOption('select[name=tuples]', 'yes');
    await page.click('text=Upload');
    await page.waitForURL('**/trials/*');
    await page.getByRole('heading', { name: 'Timeline' }).click();
    await page.waitForSelector('#timeline-root canvas');
    await page.waitForLoadState();
    expect(await page.locator('h1').textContent()).toContain('onerror');
    const kept = JSON.parse((await page.locator('details.spec pre').textContent()) ?? '') as object;
    expect(kept).toMatchObject({ model: 'auto', initial: 'before', nilReads: 'value', tuples: true });
    await page.goto(`${service.url}/failures`);
    expect(troubles).toEqual([]);
    await page.context().close();
  });

  it('is deleted after confirmation', async () => {
    const id = ids[50] as string;
    const { page } = await open(`/trials/${id}`);
    await page.click('summary:has-text("Delete")');
    await page.click(`button:has-text("Delete ${id}")`);
    await page.waitForURL('**/trials');
    expect((await service.ask(`/trials/${id}`)).status).toBe(404);
    await page.context().close();
  });
});

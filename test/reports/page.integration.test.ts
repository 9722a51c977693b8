import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Page } from 'playwright-core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { renderComparison } from '../../reports/comparison/page.ts';
import { renderIsolationPage } from '../../reports/isolation/page.ts';
import { renderReport } from '../../reports/trial/report.ts';
import { summarizeVerdict } from '../../reports/trial/sentence/short-verdict.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { escapeInvisible } from '../../runtime/escape-invisible.ts';
import { lacks } from '../needs.ts';
import {
  broken,
  invariant,
  lostWrite,
  measuredComparison,
  passing,
  splitBrain,
  staleRead,
  unknown,
  vacuous,
} from './fixtures.ts';
import { hostile } from './hostile.ts';
import { isolationPage } from './isolation-page.ts';
import { goTo, keepTexts, untilTrue, useReportPages } from './report-pages.ts';

/** The parts of an axe-core result that the tests use. */
interface AxeResult {
  readonly violations: readonly { readonly id: string; readonly nodes: readonly { readonly html: string }[] }[];
  readonly passes: readonly unknown[];
}

const makers = { staleRead, lostWrite, splitBrain, passing, unknown, vacuous, broken, invariant, hostile };
const { written, pathOf, open, openAlone, sharedTab } = useReportPages(makers);

const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

async function expectAccessible(page: Page, selector: string): Promise<void> {
  await page.evaluate(AXE);
  const { violations, passes } = await page.evaluate<AxeResult>(
    `axe.run('${selector}', { resultTypes: ['violations'] })`,
  );
  expect(violations.map(({ id, nodes }) => `${id}: ${nodes.map((node) => node.html).join(' ')}`)).toEqual([]);
  expect(passes.length).toBeGreaterThan(2);
}

/** The part of each page that axe checks. A whole page is dear, so there is one for each colour scheme. */
const AUDITS: { readonly [name: string]: { readonly part: string; readonly dark: boolean } } = {
  staleRead: { part: 'html', dark: false },
  unknown: { part: 'html', dark: true },
  passing: { part: '.verdict', dark: false },
  vacuous: { part: '.verdict', dark: true },
  broken: { part: '.verdict', dark: false },
  invariant: { part: '.verdict, .proof, .repeat', dark: true },
};

describe.skipIf(lacks('chromium'))('the page in a browser', () => {
  test.each(Object.keys(makers))('draws %s accessibly, and without an error, a warning or a request', async (name) => {
    const audit = AUDITS[name];
    const { page, troubles } = await open(name, { dark: audit?.dark ?? false });
    await goTo(page, '#charts');
    await untilTrue(page, "document.querySelectorAll('#charts-root canvas').length > 3");
    const heading = (await page.locator('h1').textContent()) ?? '';
    expect(heading.length, name).toBeGreaterThan(20);
    if (name !== 'hostile' && name !== 'broken')
      expect(heading).toBe(summarizeVerdict(written.get(name) as TrialData).sentence.split(' Cause: ')[0]);
    expect(troubles, name).toEqual([]);
    expect(await page.evaluate("'hacked' in window"), name).toBe(false);
    if (audit === undefined) return;
    await page.evaluate('scrollTo(0, 0)');
    await expectAccessible(page, audit.part);
  });

  test('never draws characters that hide or reorder text on a canvas', async () => {
    const script = await sharedTab().page.addInitScript(`
      window.drawn = new Set();
      for (const name of ['fillText', 'strokeText']) {
        const draw = CanvasRenderingContext2D.prototype[name];
        CanvasRenderingContext2D.prototype[name] = function (text, ...place) {
          window.drawn.add(String(text));
          return draw.call(this, text, ...place);
        };
      }`);
    onTestFinished(() => script.dispose());
    const { page } = await open('hostile');
    await goTo(page, '#charts');
    await untilTrue(page, "document.querySelectorAll('#charts-root canvas').length > 3");
    const drawn = (await page.evaluate('[...window.drawn]')) as string[];
    expect(drawn.some((text) => text.startsWith('clients that used </script>'))).toBe(true);
    expect(drawn.filter((text) => escapeInvisible(text) !== text)).toEqual([]);
  });

  test('shows the outcome, the sentence, the argument and the commands without JavaScript', async () => {
    const { page } = await openAlone('staleRead', { javaScript: false });
    expect(await page.locator('.outcome').textContent()).toBe('Violation');
    for (const part of ['h1', '.argument', 'svg.core', '.repeat code'])
      expect(await page.locator(part).first().isVisible(), part).toBe(true);
    for (const part of ['#timeline', '#charts', '.copy'])
      expect(await page.locator(part).first().isVisible(), part).toBe(false);
  });

  test('draws its charts when their section is opened, and shows only a note if no clock was changed', async () => {
    const calm = written.get('splitBrain') as TrialData;
    const nodeEvents = calm.nodeEvents.map((event) => ({ ...event, detail: { clockOffsetNs: 0 } }));
    writeFileSync(pathOf('calm.html'), renderReport({ ...calm, nodeEvents }));
    for (const name of ['staleRead', 'calm']) {
      const { page } = await openAlone(name);
      await page.getByRole('heading', { name: 'in numbers' }).click();
      await untilTrue(page, "document.querySelectorAll('.chart-window:not([hidden])').length > 3");
      const said = (await page.locator('#charts-root').textContent()) ?? '';
      expect(said.includes('No clock was changed.'), name).toBe(name === 'calm');
    }
  });

  test('copies a link to the view, and the commands', async () => {
    const { page } = await open('staleRead');
    await keepTexts(page, '.said', 'said');
    await page.keyboard.press('y');
    await untilTrue(page, 'window.said.some((text) => /Link to this view copied|#t=/.test(text))');
    await keepTexts(page, '.copy', 'copied');
    await page.locator('.copy').first().click();
    await untilTrue(page, 'window.copied.some((text) => /Copied|Ctrl/.test(text))');
  });

  test('offers the history and the spec as downloads', async () => {
    const { page } = await open('staleRead');
    const data = written.get('staleRead') as TrialData;
    const save = async (kind: string): Promise<string> => {
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.locator(`[data-download="${kind}"]`).click(),
      ]);
      return readFileSync(await download.path(), 'utf8');
    };
    const lines = (await save('history'))
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(lines).toEqual(data.operations);
    expect(await page.locator('#whole-history').isVisible()).toBe(false);
    expect(JSON.parse(await save('spec'))).toEqual(data.trial.spec);
  });

  test('is accessible in dark mode, but prints in light mode, with the proof and without interactive controls', async () => {
    const { page } = await open('staleRead', { dark: true });
    await expectAccessible(page, '.verdict');
    await page.emulateMedia({ media: 'print', colorScheme: 'dark' });
    expect(await page.evaluate('getComputedStyle(document.body).backgroundColor')).toBe('rgb(255, 255, 255)');
    expect(await page.evaluate('getComputedStyle(document.querySelector("h1")).color')).toBe('rgb(29, 35, 43)');
    for (const part of ['h1', '.argument', 'svg.core', '#coverage table'])
      expect(await page.locator(part).first().isVisible(), part).toBe(true);
    for (const part of ['#timeline', '#charts', 'button'])
      expect(await page.locator(part).first().isVisible(), part).toBe(false);
  });

  test.each([320, 390])('fits a screen of %i pixels', async (width) => {
    const { page } = await open('staleRead', { width, height: 844 });
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
    // A table wraps its rows rather than squeeze its sentences into a column of single words.
    expect(await page.evaluate('document.querySelector("#coverage tbody tr").clientWidth')).toBeGreaterThan(200);
  });

  test('reports truncated data, and still shows the verdict', async () => {
    const whole = readFileSync(pathOf('staleRead.html'), 'utf8');
    writeFileSync(pathOf('cut.html'), whole.replace(/(id="page-operations">[^<]{400})[^<]*/, '$1'));
    const { page } = await sharedTab().load(pathOf('cut.html'));
    await page.waitForSelector('[role="alert"]');
    expect(await page.locator('[role="alert"]').textContent()).toContain('could not be drawn');
    expect(await page.locator('h1').textContent()).toContain('returned 12');
  });
});

describe.skipIf(lacks('chromium'))('the page of isolation levels', () => {
  test.each([390, 1120])('fits a screen of %i pixels, and each number links to its example', async (width) => {
    const file = pathOf('levels.html');
    writeFileSync(file, renderIsolationPage(isolationPage()));
    const { page, troubles } = await sharedTab().load(file, { width });
    const seen = await page.evaluate(`({
      wider: document.documentElement.scrollWidth - innerWidth,
      dead: [...document.querySelectorAll('td a')].filter((a) => document.querySelector(a.getAttribute('href')) === null).length,
      numbers: document.querySelectorAll('td a').length,
    })`);
    expect({ troubles, seen }).toEqual({ troubles: [], seen: { wider: 0, dead: 0, numbers: expect.any(Number) } });
  });
});

describe.skipIf(lacks('chromium'))('the page of a comparison', () => {
  test('fits a phone screen and makes no requests', async () => {
    const file = pathOf('comparison.html');
    writeFileSync(file, renderComparison(await measuredComparison()));
    const { page, troubles } = await sharedTab().load(file, { width: 360, height: 700 });
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
    expect(troubles).toEqual([]);
  });
});

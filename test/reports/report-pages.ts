/** Writes reports to a temporary folder, and opens them in a browser. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, onTestFinished } from 'vitest';
import { renderReport } from '../../reports/trial/report.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { until } from '../until.ts';
import { launchBrowser, openFile, openTab, type PageOptions, type Tab, type WatchedPage } from './browser.ts';

/** Browser code is written as strings, because these tests are type-checked for Node, without DOM types. */
export const NEXT_FRAME = 'new Promise(requestAnimationFrame)';

/** Registers the hooks of a test file. Each trial is written as NAME.html. */
export function useReportPages(makers: { readonly [name: string]: () => Promise<TrialData> }) {
  let browser: Browser;
  let tab: Tab;
  let directory: string;
  const written = new Map<string, TrialData>();
  const pathOf = (file: string): string => join(directory, file);

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'ordeal-report-'));
    for (const [name, make] of Object.entries(makers)) {
      const data = await make();
      written.set(name, data);
      writeFileSync(join(directory, `${name}.html`), renderReport(data));
    }
    browser = await launchBrowser();
    tab = await openTab(browser);
    // This tab opens all sections but the charts, which are a third of a page's cost.
    await tab.page.addInitScript(`addEventListener('DOMContentLoaded', () => {
      for (const fold of document.querySelectorAll('.fold:not(:has(#charts))')) fold.open = true;
    })`);
  });

  afterAll(async () => {
    await tab?.page.context().close();
    await browser?.close();
    rmSync(directory, { recursive: true, force: true });
  });

  async function open(name: string, looks: Omit<PageOptions, 'javaScript'> = {}, hash = ''): Promise<WatchedPage> {
    const watched = await tab.load(join(directory, `${name}.html`), looks, hash);
    await watched.page.waitForSelector('html[data-ready]');
    return watched;
  }

  /** Opens a page in a tab of its own, with its sections folded. */
  async function openAlone(name: string, looks: PageOptions = {}): Promise<WatchedPage> {
    const watched = await openFile(browser, join(directory, `${name}.html`), looks);
    onTestFinished(() => watched.page.context().close());
    return watched;
  }

  return { written, pathOf, open, openAlone, sharedTab: () => tab };
}

/** Waits until an expression is true on the page. The page's CSP rules out `waitForFunction`. */
export async function untilTrue(page: Page, expression: string): Promise<void> {
  await until(() => page.evaluate(expression), expression);
}

/** Changes the URL, and waits until the page has handled the change. */
export async function goTo(page: Page, hash: string): Promise<void> {
  await page.evaluate(
    `new Promise((done) => { addEventListener('hashchange', () => setTimeout(done), { once: true }); location.hash = ${JSON.stringify(hash)}; })`,
  );
}

/** Records every text that an element shows, because some appear only briefly. */
export async function keepTexts(page: Page, selector: string, list: string): Promise<void> {
  await page.evaluate(`{
    window.${list} = [];
    const element = document.querySelector('${selector}');
    new MutationObserver(() => window.${list}.push(element.textContent)).observe(element, { childList: true, characterData: true, subtree: true });
  }`);
}

/** The window of the timeline in seconds, as displayed. */
export async function windowOf(page: Page): Promise<readonly [number, number]> {
  await page.evaluate(NEXT_FRAME);
  const text = (await page.locator('output.window').textContent()) ?? '';
  const [from, to] = (/^([\d.]+) to ([\d.]+) s/.exec(text) ?? []).slice(1).map(Number);
  return [from ?? Number.NaN, to ?? Number.NaN];
}

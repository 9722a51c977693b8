import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { renderIsolationPage } from '../../reports/isolation/page.ts';
import { lacks } from '../needs.ts';
import { launchBrowser, openFile } from './browser.ts';
import { isolationPage } from './isolation-page.ts';

describe.skipIf(lacks('chromium'))('the page of isolation levels', () => {
  const directory = mkdtempSync(join(tmpdir(), 'ordeal-levels-'));
  const file = join(directory, 'index.html');
  let browser: Browser;
  beforeAll(async () => {
    writeFileSync(file, renderIsolationPage(isolationPage()));
    browser = await launchBrowser();
  });
  afterAll(async () => {
    await browser?.close();
    rmSync(directory, { recursive: true, force: true });
  });

  it.each([390, 1120])('fits a screen of %i pixels, and each number links to its example', async (width) => {
    const { page, troubles } = await openFile(browser, file, { width, height: 900, dark: false }, '');
    const seen = await page.evaluate(`({
      wider: document.documentElement.scrollWidth - innerWidth,
      dead: [...document.querySelectorAll('td a')].filter((a) => document.querySelector(a.getAttribute('href')) === null).length,
      numbers: document.querySelectorAll('td a').length,
    })`);
    expect({ troubles, seen }).toEqual({ troubles: [], seen: { wider: 0, dead: 0, numbers: expect.any(Number) } });
    await page.context().close();
  });

  it.each([
    ['pass', 'serializable', 'Serializable</td>'],
    ['vacuous', 'serializable', 'the reason</td>'],
    ['violation', 'read-committed', 'weaker than serializable'],
    ['violation', 'serializable', '<span class="less">the reason'],
  ] as const)('after a trial that ended as %s and showed %s, its cell has "%s"', (outcome, held, cell) => {
    const [system] = isolationPage().systems;
    const level = { ...system!.levels[0]!, promised: 'serializable', outcome, held, reasons: ['the reason'] } as const;
    expect(renderIsolationPage({ ...isolationPage(), systems: [{ ...system!, levels: [level] }] })).toContain(cell);
  });

  it('escapes names that come from a system file', () => {
    const [system] = isolationPage().systems;
    const systems = [{ ...system!, title: '<script>alert(1)</script>' }];
    expect(renderIsolationPage({ ...isolationPage(), systems })).not.toContain('<script>');
  });
});

/** Drives the machine's Chromium for page tests. */

import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Browser, chromium, type Locator, type Page } from 'playwright-core';
import { installedChromium } from './chromium.ts';

const USER = process.getuid?.() ?? 'user';
const ARGUMENTS = [
  // With a zygote, `time` would count none of the renderers.
  '--no-zygote',
  '--disable-gpu',
  '--disable-software-rasterizer',
  '--disable-dev-shm-usage',
  '--font-render-hinting=none',
];

/** A guard against a hang: the machine may be busy. */
export const BROWSER_TIMEOUT_MS = 120_000;

/** Starts a headless browser. Throws if none is available. */
export async function launchBrowser(): Promise<Browser> {
  const executablePath = installedChromium();
  if (executablePath === undefined) throw new Error('no Chromium was found: install it, or set CHROME_PATH');
  // Whatever its profile, Chromium keeps crash reports and certificates in these folders.
  const own = join(tmpdir(), `ordeal-browser-${USER}`);
  return chromium.launch({
    executablePath,
    args: ARGUMENTS,
    env: { ...process.env, XDG_CONFIG_HOME: own, XDG_DATA_HOME: own },
    timeout: BROWSER_TIMEOUT_MS,
  });
}

/** A page that records console errors, uncaught errors, and requests for anything but its own file. */
export interface WatchedPage {
  readonly page: Page;
  readonly troubles: string[];
}

export interface PageOptions {
  readonly width?: number;
  readonly height?: number;
  readonly dark?: boolean;
  readonly javaScript?: boolean;
}

/**
 * Shows one file after another. That is cheaper than a tab for each, which starts a process and compiles the scripts
 * anew.
 */
export interface Tab {
  readonly page: Page;
  load(path: string, options?: Omit<PageOptions, 'javaScript'>, hash?: string): Promise<WatchedPage>;
}

/** Opens a file in a context of its own. */
export async function openFile(
  browser: Browser,
  path: string,
  options: PageOptions = {},
  hash = '',
): Promise<WatchedPage> {
  return (await openTab(browser, options)).load(path, options, hash);
}

export async function openTab(
  browser: Browser,
  { javaScript = true }: Pick<PageOptions, 'javaScript'> = {},
): Promise<Tab> {
  const context = await browser.newContext({ javaScriptEnabled: javaScript, acceptDownloads: true });
  context.setDefaultTimeout(BROWSER_TIMEOUT_MS);
  const page = await context.newPage();
  let troubles: string[] = [];
  let url = '';
  let loads = 0;
  page.on('console', (message) => {
    if (message.type() === 'error' || message.type() === 'warning') troubles.push(`console: ${message.text()}`);
  });
  page.on('pageerror', (error) => troubles.push(`error: ${error.message}`));
  page.on('request', (request) => {
    if (!request.url().startsWith(url) && !request.url().startsWith('blob:'))
      troubles.push(`request: ${request.url()}`);
  });
  return {
    page,
    async load(path, { width = 1180, height = 900, dark = false } = {}, hash = '') {
      await page.mouse.move(0, 0);
      await page.setViewportSize({ width, height });
      await page.emulateMedia({ media: null, colorScheme: dark ? 'dark' : 'light' });
      troubles = [];
      // A URL that differs only in its hash would keep the previous document.
      url = `${pathToFileURL(path).href}?load=${++loads}`;
      await page.goto(`${url}${hash}`);
      return { page, troubles };
    },
  };
}

/**
 * Clicks a link or a button, and waits until the page that it leads to has loaded. A plain click returns once that page
 * begins to arrive, and `count`, `all` and `allTextContents` then see only a part of it.
 */
export async function follow(target: Locator): Promise<void> {
  const page = target.page();
  await page.waitForLoadState();
  await Promise.all([page.waitForEvent('load'), target.click()]);
}

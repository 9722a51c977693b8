/** Finds a Chromium for page tests: from CHROME_PATH, from the system, or else from an npm package. */

import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { type Browser, chromium, type Locator, type Page } from 'playwright-core';
import { installedChromium } from './chromium.ts';

const USER = process.getuid?.() ?? 'user';
const ARGUMENTS = ['--no-sandbox', '--disable-gpu', '--disable-dev-shm-usage', '--font-render-hinting=none'];

/** A guard against a hang: the machine may be busy. */
export const PATIENCE_MS = 120_000;

/** Starts a headless browser. Throws if none is available. */
export async function launchBrowser(): Promise<Browser> {
  const found = installedChromium();
  // Whatever its profile, Chromium keeps crash reports and certificates in these folders.
  const own = join(tmpdir(), `ordeal-browser-${USER}`);
  const usual = { env: { ...process.env, XDG_CONFIG_HOME: own, XDG_DATA_HOME: own }, timeout: PATIENCE_MS };
  if (found !== undefined) return chromium.launch({ executablePath: found, args: ARGUMENTS, ...usual });
  const { default: carried } = await import('@sparticuz/chromium');
  return chromium.launch({
    executablePath: await unpacked(),
    args: [
      ...carried.args.filter((arg) => !arg.startsWith('--headless') && !arg.startsWith('--single-process')),
      ...ARGUMENTS,
    ],
    ...usual,
  });
}

/**
 * Unpacks the packaged browser into a directory for its version. By default the package uses one shared location, and assumes that anything
 * there is complete, even while another process is writing it.
 */
async function unpacked(): Promise<string> {
  const entry = createRequire(import.meta.url).resolve('@sparticuz/chromium');
  const { version } = JSON.parse(readFileSync(join(dirname(entry), '../../package.json'), 'utf8')) as {
    version: string;
  };
  const place = join(tmpdir(), `ordeal-chromium-${version}-${USER}`);
  const executable = join(place, 'chromium');
  if (existsSync(executable)) return executable;
  const making = mkdtempSync(`${place}-`);
  const program =
    "import('@sparticuz/chromium').then(({ default: carried }) => carried.executablePath()).then(console.log)";
  try {
    // Use a child process, because the environment determines where it unpacks.
    execFileSync(process.execPath, ['--input-type=module', '-e', program], {
      cwd: dirname(fileURLToPath(import.meta.url)),
      env: { ...process.env, TMPDIR: making },
    });
    renameSync(making, place);
  } catch (error) {
    rmSync(making, { recursive: true, force: true });
    // Another process finished first.
    if (!existsSync(executable)) throw error;
  }
  return executable;
}

/** A page that records console errors, uncaught errors, and requests for anything but its own file. */
export interface WatchedPage {
  readonly page: Page;
  readonly troubles: string[];
}

export interface Looks {
  readonly width?: number;
  readonly height?: number;
  readonly dark?: boolean;
  readonly javaScript?: boolean;
}

export async function openFile(browser: Browser, path: string, looks: Looks = {}, hash = ''): Promise<WatchedPage> {
  const context = await browser.newContext({
    viewport: { width: looks.width ?? 1180, height: looks.height ?? 900 },
    colorScheme: looks.dark === true ? 'dark' : 'light',
    javaScriptEnabled: looks.javaScript ?? true,
    acceptDownloads: true,
  });
  context.setDefaultTimeout(PATIENCE_MS);
  const page = await context.newPage();
  const troubles: string[] = [];
  const url = pathToFileURL(path).href;
  page.on('console', (message) => {
    if (message.type() === 'error' || message.type() === 'warning') troubles.push(`console: ${message.text()}`);
  });
  page.on('pageerror', (error) => troubles.push(`error: ${error.message}`));
  page.on('request', (request) => {
    if (!request.url().startsWith(url) && !request.url().startsWith('blob:'))
      troubles.push(`request: ${request.url()}`);
  });
  await page.goto(`${url}${hash}`);
  return { page, troubles };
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

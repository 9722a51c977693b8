/**
 * Measures how a trial report performs in a browser: its file size, the time until it is usable, and the cost per frame
 * of panning the timeline. Panning is measured at three zoom levels: the anomaly, a tenth of the trial, and the whole
 * trial.
 *
 *   node bench/reports/trial-report.ts [operations…]
 */

import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { cpus, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { renderReport } from '../../reports/trial/report.ts';
import { launchBrowser, openFile } from '../../test/reports/browser.ts';
import { large } from '../../test/reports/fixtures.ts';

const FRAMES = 120;
const OPENINGS = 3;

const counts = process.argv.slice(2).map(Number);
const directory = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
const browser = await launchBrowser();
try {
  console.log(
    `${cpus().length} × ${cpus()[0]?.model}, ${browser.version()}, software rendering, ${FRAMES} frames each, load ${loadavg()[0]?.toFixed(1)}; smallest / median / 95th percentile / largest`,
  );
  for (const count of counts.length === 0 ? [100_000, 300_000] : counts) await measure(count);
} finally {
  await browser.close();
  rmSync(directory, { recursive: true, force: true });
}

async function measure(count: number): Promise<void> {
  const path = join(directory, 'report.html');
  const data = await large(count);
  const began = performance.now();
  writeFileSync(path, renderReport(data));
  const renderMs = performance.now() - began;
  const readyMs: number[] = [];
  for (let i = 0; i < OPENINGS; i++) {
    const { page, troubles } = await openFile(browser, path, {}, '#timeline');
    await page.waitForSelector('html[data-ready]', { timeout: 60_000 });
    readyMs.push(Number(await page.evaluate('document.documentElement.dataset.ready')));
    if (i === OPENINGS - 1) {
      const size = (statSync(path).size / 1e6).toFixed(2);
      console.log(
        `${count} operations: ${size} MB, written in ${renderMs.toFixed(0)} ms, usable after ${readyMs.join(', ')} ms`,
      );
      await measurePanning(page, '4 s around the anomaly', []);
      await measurePanning(page, 'a tenth of it', ['0', 'w', 'w', 'w', 'w', 'w']);
      await measurePanning(page, 'nearly all of it', ['0', 'w']);
    }
    if (troubles.length > 0) throw new Error(troubles.join('; '));
    await page.context().close();
  }
}

/**
 * Simulates a held key by pressing it once per frame. Measures the wall time of each frame's scripts. Also measures the
 * CPU time of the page's thread, which includes painting and is not affected by other load.
 */
async function measurePanning(page: Page, label: string, zoomKeys: readonly string[]): Promise<void> {
  for (const key of zoomKeys) await page.keyboard.press(key);
  await page.waitForTimeout(400);
  const session = await page.context().newCDPSession(page);
  await session.send('Performance.enable');
  const readThreadCpuMs = async (): Promise<number> => {
    const { metrics } = await session.send('Performance.getMetrics');
    return 1000 * (metrics.find(({ name }) => name === 'ThreadTime')?.value ?? Number.NaN);
  };
  // Measure each frame separately to find the one that takes the most CPU time.
  const frameCpuMs: number[] = [];
  let busyBefore = await readThreadCpuMs();
  for (let i = 0; i < FRAMES; i++) {
    await page.evaluate(`(async () => {
      document.dispatchEvent(new KeyboardEvent('keydown', { key: ${Math.floor(i / 3) % 2 === 0 ? "'d'" : "'a'"} }));
      await new Promise(requestAnimationFrame);
      await new Promise(requestAnimationFrame);
    })()`);
    const now = await readThreadCpuMs();
    frameCpuMs.push(now - busyBefore);
    busyBefore = now;
  }
  const { scripts, gaps } = await page.evaluate<{ readonly scripts: number[]; readonly gaps: number[] }>(`(async () => {
    const scripts = [];
    const gaps = [];
    const real = window.requestAnimationFrame.bind(window);
    let spent = 0;
    window.requestAnimationFrame = (run) => real((at) => {
      const from = performance.now();
      run(at);
      spent += performance.now() - from;
    });
    let last = performance.now();
    for (let i = 0; i < ${FRAMES}; i++) {
      const from = performance.now();
      spent = 0;
      document.dispatchEvent(new KeyboardEvent('keydown', { key: Math.floor(i / 3) % 2 === 0 ? 'd' : 'a' }));
      spent += performance.now() - from;
      await new Promise(real);
      await 0;
      scripts.push(spent);
      gaps.push(performance.now() - last);
      last = performance.now();
    }
    window.requestAnimationFrame = real;
    return { scripts, gaps };
  })()`);
  console.log(
    `  ${label.padEnd(24)} processor time of the page ${formatQuantiles(frameCpuMs)} ms a frame; script ${formatQuantiles(scripts)} ms; from frame to frame ${formatQuantiles(gaps)} ms`,
  );
  await session.detach();
}

/** "2.1 / 3.0 / 5.2 / 9.7": smallest, median, 95th percentile, largest. */
function formatQuantiles(values: readonly number[]): string {
  const sorted = [...values].sort((a, b) => a - b);
  const quantile = (share: number): number =>
    sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? Number.NaN;
  return [quantile(0), quantile(0.5), quantile(0.95), quantile(1)].map((value) => value.toFixed(1)).join(' / ');
}

/** Checks the page that a browser shows, in whatever state a test has left it. */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';
import { until } from '../../until.ts';

export const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

// Runs in the browser, whose types are not available in this file.
export const OVERFLOW = 'Math.max(0, document.documentElement.scrollWidth - innerWidth)';
export const faultsOfAccess = (...rules: string[]): string =>
  `axe.run({ exclude: ['iframe'] }, ${JSON.stringify({ resultTypes: ['violations'], ...(rules.length > 0 && { runOnly: rules }) })}).then(({ violations }) => violations.map(({ id, nodes }) => id + ': ' + nodes[0].html))`;

/** The page passes axe and fits its window: dark on a phone, and light on a desktop. */
export async function expectPresentable(page: Page): Promise<void> {
  await page.evaluate(AXE);
  for (const [colorScheme, width] of [
    ['dark', 375],
    ['light', 1180],
  ] as const) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 850 });
    await until(async () => (await page.evaluate(OVERFLOW)) === 0, `${page.url()} to fit ${width} pixels`);
    expect(await page.evaluate(faultsOfAccess())).toEqual([]);
  }
}

/**
 * In a real browser, on a desktop and on a phone, even without JavaScript: the fact, the picture and the command are in
 * sight, and no text covers another.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { renderReport } from '../../../reports/trial/report.ts';
import { type TrialData, trialOfHistory } from '../../../reports/trial/trial-data.ts';
import { suggestRemedy } from '../../../trial/remedy.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { lacks } from '../../needs.ts';
import { addFile, own } from '../../own-definitions.ts';
import { buildScenarioSpec } from '../../series/hunt/specs.ts';
import { MISTAKES, writeEdited } from '../../systems/define/raft/mistakes.ts';
import { launchBrowser, openTab, type Tab } from '../browser.ts';
import { broken, invariant, lostWrite, passing, splitBrain, staleRead } from '../fixtures.ts';
import { simulateSpec } from '../simulated.ts';

const folder = mkdtempSync(join(tmpdir(), 'ordeal-first-screen-'));
let browser: Browser;
let tab: Tab;
beforeAll(async () => {
  browser = await launchBrowser();
  tab = await openTab(browser, { javaScript: false });
});
afterAll(async () => {
  await tab?.page.context().close();
  await browser.close();
  rmSync(folder, { recursive: true, force: true });
});

type Step = readonly [f: string, value: Json, result: Json];

/** One operation for each client, all at once or one after another. */
async function history(model: string, steps: readonly Step[], apartNs = 0): Promise<TrialData> {
  const operations = steps.map(([f, value, result], index): Operation => {
    const times = { invokedAt: index * apartNs, completedAt: index * apartNs + 1e6 };
    return { index, process: index, f, key: null, value, result, outcome: 'ok', error: null, node: null, ...times };
  });
  const check = { name: 'check', command: 'npx ordeal check history.csv', expect: null } as const;
  return trialOfHistory('history.csv', operations, await judge(operations, { model }), {}, [check]);
}

/** Each transaction reads one key as empty, and appends to the next. */
function ring(size: number): Promise<TrialData> {
  const steps = Array.from({ length: size }, (_, at): Step => {
    const [read, append] = [
      ['r', `account-${at}`],
      ['append', `account-${(at + 1) % size}`, 1000 + at],
    ] as const;
    return ['txn', [[...read, null], append], [[...read, []], append]];
  });
  return history('list-append', steps);
}

async function ownRaft(): Promise<TrialData> {
  const system = writeEdited(join(folder, 'raft.js'), [MISTAKES['log-check-by-length']?.edit ?? ['', '']]);
  await addFile('system', system);
  for (let seed = 20; seed < 100; seed++) {
    const data = await simulateSpec(buildScenarioSpec(seed, { target: { system, ...own }, bugs: [], timeMs: 5000 }));
    if (data.trial.outcome === 'violation') return data;
  }
  throw new Error('no seed exposed the mistake');
}

async function vacuous(): Promise<TrialData> {
  const spec = parseSpec({ seed: 3, world: 'simulator', clients: 1, timeMs: 2000, faults: [] });
  const data = await simulateSpec(spec);
  return {
    ...data,
    ...suggestRemedy(data.verdict, { clients: spec.clients, ratePerSecond: spec.ratePerSecond, timeMs: spec.timeMs }, [
      's3',
    ]),
  };
}

const long = (last: string): string => `${'x'.repeat(5000)}${last}`;

const KINDS: readonly (readonly [name: string, make: () => Promise<TrialData>, told: RegExp])[] = [
  ['a pass', passing, /Not tested:/],
  ['a stale read', staleRead, /returned 12.*ordeal repro.*partition \{n2\}.*write 15.*read → 12/is],
  ['a lost write', lostWrite, /Kill of n1.*write 32.*acknowledged.*killed.*read → 31/s],
  ['two compare-and-sets', splitBrain, /both replaced the same value.*cas 3→4.*cas 3→5/s],
  ['a broken rule without logs', invariant, /both leader of term 8.*Partition/s],
  ["a user's Raft", ownRaft, /without committed entry.*Each entry shows its term/s],
  ['write skew', () => ring(2), /append 1000 to account-1.*did not see/s],
  ['a ring of four', () => ring(4), /without the append of 100\d.*cycle of four transactions(.*did not see){4}/s],
  ['a ring of six', () => ring(6), /(.*did not see){6}/s],
  [
    'a log',
    () =>
      history(
        'log',
        [
          ['append', 74, 12],
          ['append', 96, 12],
        ],
        2e6,
      ),
    /Offset 12 of the log was given to two messages, 74 and 96\./,
  ],
  [
    'long values',
    () =>
      history(
        'cas-register',
        [
          ['write', long('A'), null],
          ['write', long('B'), null],
          ['read', null, long('A')],
        ],
        2e6,
      ),
    /returned "…xxxxA".*write of "…xxxxB"/,
  ],
  ['a broken trial', broken, /n4 ended by itself.*EMFILE/s],
  ['a vacuous trial', vacuous, /run --spec-of s3 --clients 15/],
];

/** Runs in the page. Lists what sticks out sideways, is too small to read, or covers other text. */
const FLAWS = `(() => {
  const parts = [...document.querySelectorAll('main > header, .proof')];
  const texts = parts.flatMap((part) => {
    const [walker, found] = [document.createTreeWalker(part, NodeFilter.SHOW_TEXT), []];
    for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
      if (node.data.trim() === '' || !node.parentElement.checkVisibility() || node.parentElement.matches('details:not([open])')) continue;
      const range = document.createRange();
      range.selectNodeContents(node);
      for (const box of range.getClientRects()) if (box.width > 1) found.push({ text: node.data, box });
    }
    return found;
  });
  const covers = (a, b) =>
    Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1 && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 3;
  return [
    ...(document.documentElement.scrollWidth > innerWidth ? ['the page is too wide'] : []),
    ...texts.filter(({ box }) => box.left < 0 || box.right > innerWidth || box.height < 10).map(({ text }) => 'out of sight: ' + text),
    ...texts.flatMap((a, at) => texts.slice(0, at).filter((b) => covers(a.box, b.box)).map((b) => a.text + ' covers ' + b.text)),
  ];
})()`;

it.skipIf(lacks('chromium')).each(KINDS)('%s', async (_, make, told) => {
  const file = join(folder, 'report.html');
  writeFileSync(file, renderReport(await make()));
  const { page, troubles } = await tab.load(file, { width: 1280, height: 800 });
  for (const width of [1280, 390]) {
    await page.setViewportSize({ width, height: 800 });
    const shown = await page.locator('main').innerText();
    const [firstScreen = ''] = shown.split(/Why this is impossible|What was seen|at a glance/);
    expect(firstScreen, `at ${width} px`).toMatch(told);
    expect(await page.evaluate(FLAWS), `at ${width} px`).toEqual([]);
    const command = await page.locator('.repeat code').first().boundingBox();
    if (width === 1280) expect(command?.y).toBeLessThan(760);
  }
  expect(troubles).toEqual([]);
});

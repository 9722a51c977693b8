import { writeFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { renderReport } from '../../../reports/trial/report.ts';
import type { TrialData } from '../../../reports/trial/trial-data.ts';
import { lacks } from '../../needs.ts';
import { until } from '../../until.ts';
import { large, staleRead } from '../fixtures.ts';
import { goTo, NEXT_FRAME, untilTrue, useReportPages, windowOf } from '../report-pages.ts';

const { written, pathOf, open, openAlone } = useReportPages({ staleRead });

/** The proof of `staleRead` lasts from 7.87 to 8.41 s. */
const PROOF = [7.328, 8.954];

const detailsTitle = (page: Page): Promise<string | null> => page.locator('.details h3').first().textContent();

interface Hovered {
  readonly x: number;
  readonly y: number;
  readonly title: string;
}

/**
 * Hovers down the timeline, at these shares of its window. It dispatches events, because each move of the real mouse
 * paints a frame.
 */
function sweepTimeline(
  page: Page,
  shares: readonly number[],
  { top, bottom }: { top: number; bottom: number },
): Promise<Hovered[]> {
  return page.evaluate(`(() => {
    const canvas = document.querySelector('.timeline-scroll canvas');
    const hovered = [];
    for (let down = ${top}; down < Math.min(canvas.clientHeight, ${bottom}); down += 9)
      for (const share of ${JSON.stringify(shares)}) {
        const box = canvas.getBoundingClientRect();
        const x = box.x + 118 + (box.width - 126) * share;
        const y = box.y + down;
        canvas.dispatchEvent(new PointerEvent('pointermove', { clientX: x, clientY: y }));
        hovered.push({ x, y, title: document.querySelector('.details h3')?.textContent ?? '' });
      }
    return hovered;
  })()`);
}

describe.skipIf(lacks('chromium'))('the timeline in a browser', () => {
  test('opens with the proof in its middle third, with the offending operation selected', async () => {
    const { page } = await open('staleRead');
    expect(await windowOf(page)).toEqual(PROOF);
    expect(await detailsTitle(page)).toBe('client 3: read of k77');
    expect(await page.locator('#key-focus').inputValue()).toBe('=k77');
  });

  test.each([1280, 390])('draws no text over another at %i pixels, however far it is zoomed out', async (width) => {
    const { page } = await open('staleRead', { width });
    await page.evaluate(`{
      const { prototype } = CanvasRenderingContext2D;
      const { fillText } = prototype;
      prototype.fillText = function (text, x, y) {
        if (text !== '' && this.canvas.closest('.timeline-scroll')) window.texts?.push({ text, x, y, end: x + this.measureText(text).width });
        fillText.call(this, text, x, y);
      };
    }`);
    for (const key of ['p', 's', '0', 'e']) {
      const texts = await page.evaluate<{ text: string; x: number; y: number; end: number }[]>(`(async () => {
        window.texts = [];
        document.dispatchEvent(new KeyboardEvent('keydown', { key: '${key}' }));
        await ${NEXT_FRAME};
        return window.texts.splice(0);
      })()`);
      const overlapping = texts.filter((a, i) =>
        texts.slice(i + 1).some((b) => Math.abs(a.y - b.y) < 10 && a.x < b.end && b.x < a.end),
      );
      expect(overlapping, key).toEqual([]);
      expect(texts.map(({ text }) => text)).toEqual(
        expect.arrayContaining(key === 'e' ? ['C', 'read → 12'] : ['A', 'B', 'C']),
      );
    }
  });

  test('says where the order gets stuck, and gives each operation its line in the file', async () => {
    const data = written.get('staleRead') as TrialData;
    writeFileSync(pathOf('lines.html'), renderReport({ ...data, placeOf: (index) => `line ${index + 2}` }));
    const { page } = await open('lines');
    const line = `line ${(data.verdict.anomalies[0]?.culprit ?? 0) + 2}`;
    const facts = await page.locator('.details-facts').textContent();
    expect(facts).toContain(
      `in the file${line}in the orderit fits nowhere; the longest order has 4 steps and ends in the state 15`,
    );
    expect(await page.locator('#operations tr.selected th').textContent()).toBe(line);
  });

  test('spans all strikes of a fault from its link, and steps through them one by one', async () => {
    const data = written.get('staleRead') as TrialData;
    const faults = data.faults.map((fault) => ({ ...fault, index: fault.kind === 'pause' ? 2 : fault.index }));
    writeFileSync(pathOf('strikes.html'), renderReport({ ...data, faults }));
    const { page } = await open('strikes', {}, '#fault=2');
    const [from, to] = await windowOf(page);
    expect(from < 11).toBe(true);
    expect(to > 16.52).toBe(true);
    expect(await detailsTitle(page)).toBe('pause: 2 periods');
    for (const key of [']', ']']) await page.keyboard.press(key);
    expect(await detailsTitle(page)).toBe('pause of n1');
  });

  test('opens at the operation that a letter of the proof links to', async () => {
    const { page, troubles } = await openAlone('staleRead');
    await page.waitForSelector('html[data-ready]');
    await page.locator('.argument a').first().click();
    expect(await detailsTitle(page)).toBe('client 5: write of 12 to k77');
    await untilTrue(page, "document.querySelector('#timeline').getBoundingClientRect().top < innerHeight / 2");
    // The bar lasts 3 ms.
    const [from, to] = await windowOf(page);
    expect(to - from).toBeLessThan(0.05);
    expect(troubles).toEqual([]);
  });

  test("shows a selected operation's messages and log lines in the first picture, the timeline and the table", async () => {
    const { page } = await open('staleRead');
    const bar = page.locator('.wide-only .wrong .bar');
    await bar.click();
    for (const part of ['#proof-details', '#timeline', '#operations'])
      expect(await page.locator(`${part} .details-side`).textContent(), part).toMatch(
        /^Messages of n2.*no heartbeat from a majority/s,
      );
    await bar.click();
    expect(await page.locator('#proof-details').textContent()).toBe('');
  });

  test('scrolls to the timeline when a shortcut affects it', async () => {
    const { page } = await open('staleRead');
    const top = "document.querySelector('#timeline').getBoundingClientRect().top";
    expect(await page.evaluate(`${top} > innerHeight`)).toBe(true);
    await page.keyboard.press('w');
    expect(await page.evaluate('scrollY')).toBe(0);
    await page.keyboard.press('e');
    expect(await page.evaluate(`${top} < innerHeight / 2`)).toBe(true);
    const before = await page.evaluate('scrollY');
    await page.keyboard.press(']');
    expect(await page.evaluate('scrollY')).toBe(before);
  });

  test('responds to keyboard shortcuts', async () => {
    const { page, troubles } = await open('staleRead');
    const press = async (key: string): Promise<readonly [number, number]> => {
      await page.keyboard.press(key);
      return windowOf(page);
    };
    const [from, to] = await windowOf(page);
    const [zoomedFrom, zoomedTo] = await press('w');
    expect(zoomedTo - zoomedFrom).toBeCloseTo((to - from) * 0.6, 2);
    expect((await press('s')).map((at) => Math.round(at * 100))).toEqual([from, to].map((at) => Math.round(at * 100)));
    expect((await press('d'))[0]).toBeGreaterThan(from);
    expect((await press('a'))[0]).toBeCloseTo(from, 2);
    expect((await press('0'))[0]).toBe(0);
    expect(await press('e')).toEqual([8.3949, 8.426]);
    expect(await press('p')).toEqual(PROOF);
    await press('.');
    expect(await detailsTitle(page)).toBe('client 2: write of 18 to k77');
    await press(',');
    await press(',');
    expect(await detailsTitle(page)).toBe('client 5: read of k77');
    await press(']');
    expect(await detailsTitle(page)).toBe('pause of n3');
    await press('[');
    await press('[');
    expect(await detailsTitle(page)).toBe('kill of n4');
    await press('?');
    expect(await page.locator('dialog.help').isVisible()).toBe(true);
    await press('Escape');
    expect(await page.locator('dialog.help').isVisible()).toBe(false);
    await press('/');
    expect(await page.evaluate('document.activeElement?.id')).toBe('search');
    await page.keyboard.type('client 3 12');
    await untilTrue(page, "document.querySelector('.tally')?.textContent === '1 found on k77'");
    await press('Enter');
    expect(await detailsTitle(page)).toBe('client 3: read of k77');
    expect(await page.locator('.tally').textContent()).toBe('1 of 1 on k77');
    expect(troubles).toEqual([]);
  });

  test('saves its view in the URL, and restores it from there', async () => {
    const { page } = await open('staleRead', {}, '#t=8.05,8.45&op=1617&key=k77');
    expect(await windowOf(page)).toEqual([8.05, 8.45]);
    expect(await detailsTitle(page)).toBe('client 1: write of 15 to k77');
    await page.keyboard.press('d');
    await untilTrue(page, "location.hash.startsWith('#t=8.13')");
    expect(await page.evaluate('location.hash')).toMatch(/^#t=8\.1300,8\.5300&op=1617&key=k77$/);
    await page.locator('#coverage a[href="#fault=3"]').click();
    await untilTrue(page, "document.querySelector('.details h3')?.textContent?.startsWith('clock fault (clock of n5')");
    const [from, to] = await windowOf(page);
    expect(from).toBeLessThan(13.5);
    expect(to).toBeGreaterThan(15);
    // Invalid values are ignored.
    await goTo(page, '#t=x,y&op=99999999&key=<script>&fault=77');
    expect(await windowOf(page)).toEqual([from, to]);
  });

  test('treats a URL with a window as a complete view, including searches and filters, and clears what it omits', async () => {
    const { page } = await open('staleRead', {}, '#t=8.05,8.45');
    const stateOf = (): Promise<unknown> =>
      page.evaluate(
        "['#key-focus', '#search', '#message-type', '#message-node'].map((id) => document.querySelector(id).value)",
      );
    expect(await stateOf()).toEqual(['', '', '', '']);
    await goTo(page, '#op=');
    expect(await page.locator('.details h3').count()).toBe(0);
    await page.locator('#message-type').selectOption('Heartbeat');
    await page.locator('#message-node').selectOption('n2');
    await page.locator('#search').fill('client 3 12');
    const address = '#t=8.0500,8.4500&search=client%203%2012&type=Heartbeat&with=n2';
    await untilTrue(page, `location.hash === '${address}'`);
    await page.evaluate("location.hash = '#t=8.05,8.45&key=k77'");
    await untilTrue(page, "document.querySelector('#search').value === ''");
    expect(await stateOf()).toEqual(['=k77', '', '', '']);
    await page.evaluate(`location.hash = '${address}'`);
    await untilTrue(page, "document.querySelector('.tally').textContent === '1 found'");
    expect(await stateOf()).toEqual(['', 'client 3 12', 'Heartbeat', 'n2']);
  });

  test('follows a new URL even if it has just overwritten that URL itself', async () => {
    const { page } = await open('staleRead');
    await page.evaluate("{ location.hash = '#fault=3'; history.replaceState(null, '', '#t=1,2'); }");
    await untilTrue(page, "document.querySelector('.details h3')?.textContent?.startsWith('clock fault (clock of n5')");
  });

  test('shows details on hover: a fault, a node with its two leaders, an operation', async () => {
    const { page } = await open('staleRead', {}, '#t=8.1,8.3&op=1617');
    const canvas = page.locator('.timeline-scroll canvas');
    await canvas.scrollIntoViewIfNeeded();
    await page.evaluate(NEXT_FRAME);
    const hovered = await sweepTimeline(page, [0.6], { top: 30, bottom: 640 });
    const titles = hovered.map(({ title }) => title);
    for (const title of ['partition {n2} | {n1,n3,n4,n5}', 'node n1', 'node n5']) expect(titles).toContain(title);
    expect(titles.some((title) => /^(AppendEntries|Heartbeat), n\d → n\d$/.test(title))).toBe(true);
    expect(titles.some((title) => title.startsWith('client '))).toBe(true);
    const { x, y } = hovered.find(({ title }) => title === 'node n1') as Hovered;
    await page.mouse.move(x, y);
    await until(async () => (await detailsTitle(page)) === 'node n1', 'the details of the node under the mouse');
  });

  test('shows the raw record of what is selected, and what its node logged around it', async () => {
    const { page } = await open('staleRead', {}, '#fault=1');
    const side = async (): Promise<string> => (await page.locator('.details-body').textContent()) ?? '';
    expect(await detailsTitle(page)).toBe('partition {n2} | {n1,n3,n4,n5}');
    expect(await side()).toMatch(/^effect: .*"dropped":412,"delivered":0/m);
    expect(await side()).toMatch(/Logged around that time.*no heartbeat from a majority for 180 ms/s);
    await page.evaluate("location.hash = '#t=8.05,8.45&node=n1@8.3'");
    await untilTrue(page, "document.querySelector('.details h3')?.textContent === 'node n1'");
    expect(await page.locator('.details-facts').textContent()).toContain('two leadersn1 in term 5, n2 in term 4');
    await goTo(page, '#t=1,3&node=n1@1.5');
    expect(await side()).not.toContain('Logged around');
  });

  test('searches the log, and shows the lines around a hit', async () => {
    const { page, troubles } = await open('staleRead');
    const rows = (): Promise<string[]> => page.locator('#log-root pre > span').allTextContents();
    await page.fill('#log-search', 'NO HEARTBEAT');
    const hits = await rows();
    expect(hits).not.toEqual([]);
    for (const hit of hits) expect(hit).toContain('no heartbeat');
    await page.locator('#log-root pre a').first().click();
    expect(await page.locator('#log-root .chosen').textContent()).toBe(hits[0]);
    expect((await rows()).join('')).toMatch(/fault +partition/);
    await page.selectOption('#log-node', 'n2');
    await page.check('#log-operations');
    expect((await rows()).join('')).toMatch(/n2 +client +client \d+ calls/);
    for (const row of await rows()) expect(row).toMatch(/^ *[\d.]+ +(n2|-) /);
    expect(troubles).toEqual([]);
  });

  test('tells lost, late and duplicated messages apart, and filters them by kind and node', async () => {
    const sent = [...(written.get('staleRead') as TrialData).messages].sort((a, b) => a.sentAt - b.sentAt);
    const lost = sent.findIndex((one) => one.arrivedAt === null);
    const twice = sent.findIndex((one, i) => sent.some((other, j) => j !== i && other.id === one.id));
    const { page } = await open('staleRead', {}, `#t=8.05,8.30&message=${lost}`);
    const facts = async (): Promise<string> => (await page.locator('.details-facts').textContent()) ?? '';
    expect(await facts()).toContain('never arrived');
    await page.evaluate(`location.hash = '#t=8.05,8.30&message=${twice}'`);
    await until(async () => (await facts()).includes('it arrived more than once'), 'the details of the duplicate');
    const titles = async (): Promise<string[]> => {
      await page.evaluate(NEXT_FRAME);
      const hovered = await sweepTimeline(page, [0.3, 0.5, 0.7], { top: 150, bottom: 330 });
      const seen = new Set(hovered.map(({ title }) => title));
      return [...seen].filter((title) => title.includes(' → n'));
    };
    await page.locator('.timeline-scroll').scrollIntoViewIfNeeded();
    expect((await titles()).length).toBeGreaterThan(1);
    await page.locator('#message-node').selectOption('n5');
    await page.locator('#message-type').selectOption('Heartbeat');
    const filtered = await titles();
    expect(filtered.length).toBeGreaterThan(0);
    for (const title of filtered) expect(title).toMatch(/^Heartbeat, (n5 → n\d|n\d → n5)$/);
  });

  test('keeps the charts in step with the timeline', async () => {
    const { page } = await open('staleRead');
    await goTo(page, '#charts');
    await untilTrue(page, "document.querySelectorAll('.chart-window:not([hidden])').length > 3");
    const frames = (): Promise<number[]> =>
      page.evaluate<number[]>(
        "[...document.querySelectorAll('.chart-window')].map((one) => Number.parseFloat(one.style.left))",
      );
    const before = await frames();
    await page.keyboard.press('d');
    const moved = async (): Promise<boolean> => (await frames()).every((left, i) => left > (before[i] ?? 0));
    await until(moved, 'the charts to follow the timeline');
    // Clicking a chart moves the timeline to that time.
    const box = await page.locator('.chart-box canvas').first().boundingBox();
    if (box === null) throw new Error('the chart has no size');
    await page.mouse.click(box.x + box.width * 0.9, box.y + box.height / 2);
    await untilTrue(page, "Number(document.querySelector('output.window').textContent.split(' ')[0]) > 14");
    await page.keyboard.press('0');
    await untilTrue(page, "document.querySelector('.chart-window:not([hidden])') === null");
  });

  test("shows the canvas's data in a table too", async () => {
    const { page } = await open('staleRead');
    expect(await page.locator('#operations tbody th').count()).toBe(7);
    expect(await page.locator('#operations tr.selected').textContent()).toContain('read of k77');
    await page.locator('#key-focus').selectOption('');
    await untilTrue(page, "document.querySelectorAll('#operations tbody th').length === 25");
    await page.locator('#operations tbody a').first().click();
    expect(await detailsTitle(page)).toContain('client ');
  });
});

describe.skipIf(lacks('chromium'))('a page of more than 100,000 operations', () => {
  test('limits drawing per frame, and says what it omits', async () => {
    const path = pathOf('large.html');
    writeFileSync(path, renderReport(await large(110_000)));
    const { page, troubles } = await openAlone('large');
    await page.waitForSelector('html[data-ready]');
    for (const section of ['#evidence', '#charts', '#timeline']) await goTo(page, section);
    expect(await page.locator('#timeline .note').textContent()).toMatch(
      /Showing [\d,]+ operations of 110,000: all those of [\d,]+ of [\d,]+ keys\./,
    );
    const button = page.locator('[data-download="history"]');
    const [download] = await Promise.all([page.waitForEvent('download'), button.click()]);
    const [, shown, total] = /^large-(\d+)-of-(\d+)-keys\.ndjson$/.exec(download.suggestedFilename()) ?? [];
    expect((await button.textContent())?.replaceAll(',', '')).toBe(`Download ${shown} of ${total} keys (NDJSON)`);
    expect(await page.locator('#whole-history code').isVisible()).toBe(true);
    // bench/reports/trial-report.ts measures frame time; this test only checks that little is drawn. The charts render
    // first.
    await untilTrue(page, "document.querySelectorAll('.chart-window:not([hidden])').length > 3");
    await page.keyboard.press('0');
    await page.keyboard.press('w');
    await page.evaluate(NEXT_FRAME);
    const { calls, colours } = await page.evaluate<{ readonly calls: number; readonly colours: number }>(`(async () => {
      let calls = 0;
      const { prototype } = CanvasRenderingContext2D;
      for (const name of ['fillRect', 'fillText', 'stroke', 'fill', 'strokeRect', 'strokeText', 'drawImage']) {
        const real = prototype[name];
        prototype[name] = function (...given) {
          calls++;
          return real.apply(this, given);
        };
      }
      document.dispatchEvent(new KeyboardEvent('keydown', { key: 'd' }));
      await ${NEXT_FRAME};
      await ${NEXT_FRAME};
      const canvas = document.querySelector('.timeline-scroll canvas');
      const { data } = canvas.getContext('2d').getImageData(canvas.width / 2, canvas.height - 120, 300, 100);
      const seen = new Set(new Uint32Array(data.buffer));
      return { calls, colours: seen.size };
    })()`);
    expect(calls).toBeGreaterThan(20);
    expect(calls).toBeLessThan(2500);
    expect(colours).toBeGreaterThan(2);
    expect(troubles).toEqual([]);
  });
});

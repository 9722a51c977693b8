/** The service's forms in a browser: mistakes, double clicks and old pages. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { lacks } from '../../needs.ts';
import { follow, launchBrowser, openTab } from '../../reports/browser.ts';
import { fillResultsFolder } from '../many-trials.ts';
import {
  createScratchFolder,
  ENDLESS_SPEC,
  type Job,
  QUICK_SPEC,
  type RunningService,
  runService,
  stopAndRemove,
} from '../running.ts';
import { expectPresentable } from './presentable.ts';

const UNITLESS = 'process,f,value,start,end\n0,write,1,10,20\n1,read,1,30,40\n';
const CALM = `{:process 0 :type :invoke :f :write :value 1 :time 1000000000}
{:process 0 :type :ok :f :write :value 1 :time 1100000000}
{:process 1 :type :invoke :f :read :value nil :time 5000000000}
{:process 1 :type :ok :f :read :value 1 :time 5100000000}
`;
const PARTITIONED = `{:process :nemesis :type :info :f :start-partition :value nil :time 500000000}\n${CALM}`;

describe.skipIf(lacks('chromium'))('the service in a browser', () => {
  let browser: Browser;
  let page: Page;
  let service: RunningService;
  let ids: string[];
  beforeAll(async () => {
    const directory = createScratchFolder();
    ids = await fillResultsFolder(directory, 110);
    service = await runService(directory);
    browser = await launchBrowser();
    ({ page } = await openTab(browser));
  });
  afterAll(async () => {
    await browser.close();
    await stopAndRemove(service);
  });

  const open = (path: string) => page.goto(service.url + path);
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const listMarked = () =>
    page.locator('[aria-invalid=true]').evaluateAll((all) => all.map((field) => field.getAttribute('name')));
  const listRows = () => page.locator('main th[scope=row]').allTextContents();
  const chooseFile = (name: string, text: string) =>
    page.setInputFiles('input[type=file]', { name, mimeType: 'text/plain', buffer: Buffer.from(text) });
  const start = async (spec: object): Promise<number> => (await service.api<Job>('POST', '/trials', { spec })).json.job;
  const upload = async (name: string, body: string): Promise<string> => {
    const response = await service.ask(`/api/v1/checks?${new URLSearchParams({ name })}`, { method: 'POST', body });
    return (await service.ended(((await response.json()) as Job).job)).trial as string;
  };
  const countJobs = async (): Promise<number> =>
    Object.values((await service.api<Record<string, Job[]>>('GET', '/queue?ended=200')).json).flat().length;

  it('returns the start form as it was filled in, with its mistake marked', async () => {
    await open('/start');
    await page.selectOption('[name=world]', 'simulator');
    await page.selectOption('[name=bug]', 'no-dedupe');
    await page.fill('[name=seed]', '7');
    await page.uncheck('[value=kill]');
    await page.fill('[name=nodes]', '');
    const readForm = () => page.evaluate('[...new FormData(document.forms[0])]');
    const filledIn = await readForm();
    await follow(button('Start'));
    expect(await page.getByRole('alert').textContent()).toBe('Enter a whole number from 1 to 9 in “nodes”.');
    expect(await listMarked()).toEqual(['nodes']);
    expect(await readForm()).toEqual(filledIn);
    await expectPresentable(page);
    const heights = "[...document.querySelectorAll('.grid select, .grid input')].map((field) => field.offsetHeight)";
    expect(new Set(await page.evaluate<number[]>(heights)).size).toBe(1);
  });

  it.each(['[]', '{\n"nodes": ', '{"nodez": 3}'])('returns the spec %j to its text area', async (spec) => {
    await open('/start?system=redis');
    await page.fill('textarea', spec);
    await follow(button('Start this spec'));
    expect(await listMarked()).toEqual(['spec']);
    expect(await page.inputValue('textarea')).toBe(spec);
    expect(await page.textContent('.systems [aria-current]')).toBe('redis');
    if (spec === '[]') await expectPresentable(page);
  });

  it.each(['/trials', '/nights', '/compare'])(
    '%s ignores an unknown parameter, and marks an invalid one',
    async (path) => {
      expect((await open(`${path}?utm_source=x`))?.status()).toBe(200);
      expect((await open(`${path}?outcome=good`))?.status()).toBe(400);
      expect(await listMarked()).toEqual(['outcome']);
    },
  );

  it('pages back as it paged forward', async () => {
    await open('/trials');
    const pages = [];
    for (let count = 0; count < 2; count++) {
      pages.push(await listRows());
      await follow(page.locator('a[rel=next]'));
    }
    for (const rows of pages.reverse()) {
      await follow(page.locator('a[rel=prev]'));
      expect(await listRows()).toEqual(rows);
    }
  });

  it('returns the list with its ticks and filters if three trials are ticked', async () => {
    await open('/trials?outcome=broken');
    const rows = await listRows();
    for (const at of [0, 1, 2]) await page.getByRole('checkbox').nth(at).check();
    await follow(button('Compare the two selected'));
    expect(await page.getByRole('alert').textContent()).toContain('3 trials are ticked');
    expect(await listRows()).toEqual(rows);
    await expectPresentable(page);
    await page.getByRole('checkbox').first().uncheck();
    await follow(button('Compare the two selected'));
    expect(await page.textContent('h1')).toBe('Two trials compared');
  });

  it('compares a trial with any other, however old', async () => {
    await open(`/trials/${ids[100]}/manage`);
    await follow(page.getByRole('link', { name: 'compare with …' }));
    await page.fill('[name=name]', 'MADE-000010');
    await follow(button('Filter'));
    await expectPresentable(page);
    await page.getByLabel(`Compare ${ids[10]}`).check();
    await follow(button('Compare the two selected'));
    expect(await page.locator('.verdict a').allTextContents()).toEqual([ids[100], ids[10]]);
  });

  it('finds an upload by its file’s name in any case and script, and invents no unit for its times', async () => {
    const german = await upload('Bulk-Überprüfung-groß.csv'.normalize('NFD'), UNITLESS);
    const russian = await upload('история.csv', UNITLESS);
    expect(german).toContain('-Bulk-Uberprufung');
    for (const [name, id] of Object.entries({ bulk: german, 'überprüfung-GROSS': german, ИСТОРИЯ: russian })) {
      await open(`/trials?${new URLSearchParams({ name })}`);
      expect(await listRows()).toEqual([id]);
    }
    expect(await page.innerText('main')).toContain('история.csv');
    await expectPresentable(page);
    for (const path of [`/trials/${german}`, `/compare?t=${german}&t=${russian}`]) {
      await open(path);
      expect(await page.innerText('main')).not.toMatch(/\d [nµ]s|per second/);
    }
    await expectPresentable(page);
  });

  it('says nothing about the faults of an upload, because they are not read', async () => {
    const partitioned = await upload('partitioned.edn', PARTITIONED);
    const calm = await upload('calm.edn', CALM);
    for (const path of [
      `/trials/${partitioned}`,
      `/compare?t=${partitioned}&t=${ids[0]}`,
      `/compare?t=${partitioned}&t=${calm}`,
    ]) {
      await open(path);
      expect(await page.innerText('main')).not.toMatch(/no fault|0 faults|schedules? of faults/i);
    }
    expect(await page.innerText('main')).toContain('100 ms');
    expect((await service.api('GET', `/compare?a=${partitioned}&b=${calm}`)).json).toMatchObject({
      sameSchedule: null,
    });
  });

  it('shows in the upload form what is wrong with a file or a setting, until it is corrected', async () => {
    const expectMistake = async (field: string, text: string): Promise<void> => {
      await button('Upload').click();
      const message = await page.getByRole('alert').filter({ hasText: /./ }).textContent();
      expect({ message, marked: await listMarked() }).toEqual({
        message: expect.stringContaining(text),
        marked: [field],
      });
      expect(message).not.toMatch(/--|query|request/);
    };
    await open('/upload');
    await chooseFile('empty.csv', '');
    await expectMistake('file', 'empty.csv is empty');
    await chooseFile('quote.csv', UNITLESS.replace('value', '"value'));
    await expectMistake('file', 'no closing quote');
    await chooseFile('columns.csv', UNITLESS.replace(/.*/, 'aa,bb,cc,dd,ee'));
    await expectMistake('columns', 'with “column names” process=…');
    await expectPresentable(page);
    await page.fill('[name=columns]', 'nonsense');
    await expectMistake('columns', 'Correct “column names”');
    await page.fill('[name=columns]', 'process=aa,f=bb,value=cc,start=dd,end=ee');
    await follow(button('Upload'));
    expect(page.url()).toMatch(/trials\/.*-columns$/);
  });

  it('starts one job for two clicks', async () => {
    const expectOneJob = async (name: string): Promise<void> => {
      const before = await countJobs();
      // Without the pause, the browser would drop the first submission by itself.
      await button(name).evaluate((element) => {
        element.click();
        setTimeout(() => element.click(), 50);
      });
      await page.waitForURL('**/trials/*');
      await service.ended(before + 1);
      expect(await countJobs()).toBe(before + 1);
    };
    // Each answer is late, so that the form is still there for the second click.
    await page.route(/\/(start\/spec|again|checks)/, async (route) => {
      const response = await route.fetch({ maxRedirects: 0 });
      await sleep(300);
      await route.fulfill({ response });
    });
    await open('/start');
    await page.fill('textarea', JSON.stringify(QUICK_SPEC));
    await expectOneJob('Start this spec');
    await open(`/queue/${await countJobs()}`);
    await expectOneJob('Again');
    await open('/upload');
    await chooseFile('twice.edn', CALM);
    await expectOneJob('Upload');
    await page.unrouteAll();
  });

  it('asks before it ends a job that has begun since the page was loaded, and links to no deleted trial', async () => {
    const first = await start({ ...ENDLESS_SPEC, nodes: 1 });
    const second = await start({ ...ENDLESS_SPEC, nodes: 1 });
    await service.trialOf(first);
    await open('/queue');
    await service.api('DELETE', `/queue/${first}`);
    const trial = await service.trialOf(second);
    await follow(button('Cancel'));
    expect(await page.textContent('h1')).toBe(`Job ${second} has already begun`);
    await expectPresentable(page);
    expect((await service.api('GET', `/queue/${second}`)).json).toMatchObject({ state: 'running' });
    await follow(button('End it now'));
    expect(await service.ended(second)).toMatchObject({ state: 'cancelled' });

    // The job's page reloads itself when the job ends, which would interrupt the next navigation.
    await page.close();
    ({ page } = await openTab(browser));
    await service.api('DELETE', `/trials/${trial}`);
    for (const path of [`/queue/${second}?follow`, '/queue']) {
      await open(path);
      expect(await page.innerText('main')).toContain(`${trial} deleted`);
      expect(await page.getByRole('link', { name: trial }).count()).toBe(0);
    }
    await expectPresentable(page);
  });

  it('has no login or logout without a token', async () => {
    await open('/login');
    expect(page.url()).toBe(`${service.url}/`);
    expect(await page.getByRole('link', { name: 'Log out' }).count()).toBe(0);
  });
});

import { expect, it, onTestFinished } from 'vitest';
import { openNightlyRunLog } from '../../../history/store/nightly-run-log.ts';
import { buildFailedItem, buildItem, buildNightlyRun } from '../../series/nightly/records.ts';
import { createScratchFolder, runService, stopAndRemove } from '../running.ts';

it('the overview lists each failed item once, with or without a fingerprint', async () => {
  const directory = createScratchFolder();
  const nights = openNightlyRunLog(directory, 'write');
  nights.save(
    buildNightlyRun(20, [
      buildItem(),
      buildFailedItem('violation', 'dropped'),
      buildItem({ outcome: 'unknown', sentence: 'interrupted' }),
    ]),
  );
  nights.close();
  const service = await runService(directory);
  onTestFinished(() => stopAndRemove(service));
  const overview = await (await service.ask('/')).text();
  expect(overview.match(/\b(dropped|interrupted)\b/g)).toEqual(['dropped', 'interrupted']);
  expect(overview).toMatch(/<h1>[^.<]*\.<\/h1>/);
  expect(await (await service.ask('/nights')).text()).toMatch(/Dropped \(raft\)/);
});

it('the table of trends lists the latest 14 nightly runs, newest first', async () => {
  const directory = createScratchFolder();
  const nights = openNightlyRunLog(directory, 'write');
  for (let day = 1; day <= 16; day++) nights.save(buildNightlyRun(day, [buildItem()]));
  nights.close();
  const service = await runService(directory);
  onTestFinished(() => stopAndRemove(service));
  const table = /as a table.*?<\/table>/s.exec(await (await service.ask('/')).text())?.[0];
  const days = table?.match(/(?<=>2026-11-)\d+/g)?.map(Number);
  expect(days).toEqual(Array.from({ length: 14 }, (_, index) => 16 - index));
});

it('charts only the trends that show a slower store, and only if two runs measured them', async () => {
  const directory = createScratchFolder();
  const nights = openNightlyRunLog(directory, 'write');
  const { measures } = buildItem();
  for (const [day, recoveryNs] of [null, null, 5e8].entries())
    nights.save(
      buildNightlyRun(day + 1, [buildItem({ measures: { ...measures, p99Ns: 1e6, checkMs: 3, recoveryNs } })]),
    );
  nights.close();
  const service = await runService(directory);
  onTestFinished(() => stopAndRemove(service));
  const overview = await (await service.ask('/')).text();
  expect(overview.match(/(?<=class="chart"><figcaption>)[^<]+/g)).toEqual(['p99 latency']);
});

it('a good night of one system does not hide a bad night of another', async () => {
  const directory = createScratchFolder();
  const nights = openNightlyRunLog(directory, 'write');
  nights.save(
    buildNightlyRun(20, [
      buildFailedItem('violation', 'lost a write', { system: './mine.js' }),
      buildItem({ system: 'etcd' }),
    ]),
  );
  nights.save(buildNightlyRun(21, [buildItem()]));
  nights.close();
  const service = await runService(directory);
  onTestFinished(() => stopAndRemove(service));
  expect((await service.api('GET', '/standing')).json).toMatchObject({
    outcome: 'violation',
    system: './mine.js',
    systems: [{ system: 'raft', outcome: 'pass' }, { outcome: 'violation' }, { system: 'etcd', outcome: 'pass' }],
  });
  expect(await (await service.ask('/api/v1/badge.svg?system=etcd')).text()).toContain('ordeal: pass');
  const overview = await (await service.ask('/')).text();
  expect(overview).toMatch(/<h1>.*lost a write.*<\/header>/s);
  expect(overview).not.toContain('Fixed:');
});

it.each([
  { firstEndsAt: 15, failing: 1, outcome: 'pass' },
  { firstEndsAt: 25, failing: 1, outcome: 'violation' },
  { firstEndsAt: 35, failing: 1, outcome: 'violation' },
  { firstEndsAt: 35, failing: 2, outcome: 'violation' },
])('of two runs of a system, the worse counts only if they overlap: %o', async ({ firstEndsAt, failing, outcome }) => {
  const directory = createScratchFolder();
  const nights = openNightlyRunLog(directory, 'write');
  const itemsOf = (run: number) => [run === failing ? buildFailedItem('violation', 'lost') : buildItem()];
  // Both take their ids before either is saved, and a third run never saves anything.
  const [first = '', second = ''] = [1, 2, 3].map(() => nights.claimId('2026-11-01'));
  nights.save(buildNightlyRun(1, itemsOf(1), { id: first, startedAt: 10, endedAt: firstEndsAt }));
  nights.save(buildNightlyRun(1, itemsOf(2), { id: second, startedAt: 20, endedAt: 30 }));
  nights.close();
  const service = await runService(directory);
  onTestFinished(() => stopAndRemove(service));
  expect((await service.api('GET', '/standing')).json).toMatchObject({ outcome });
  expect(await (await service.ask('/api/v1/badge.svg')).text()).toContain(`ordeal: ${outcome}`);
});

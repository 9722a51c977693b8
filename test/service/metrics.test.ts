import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { TrialListing } from '../../history/store/trial-listing.ts';
import { until } from '../until.ts';
import { createScratchFolder, runService, stopAndRemove } from './running.ts';
import { addTrial } from './stored-trials.ts';

it('a request for metrics walks no folder, and counts trials only after a change', async () => {
  const store = openResultsDatabase(createScratchFolder(), 'write');
  const reports = join(store.directory, 'reports');
  mkdirSync(reports);
  writeFileSync(join(reports, 'first.html'), 'abc');
  const service = await runService(store.directory);
  const count = vi.spyOn(TrialListing.prototype, 'countByOutcome');
  onTestFinished(() => {
    count.mockRestore();
    store.close();
    return stopAndRemove(service);
  });
  const scrape = async () => (await service.ask('/metrics')).text();
  await until(async () => (await scrape()).includes('{part="reports"} 3'), 'the folder to be measured');
  writeFileSync(join(reports, 'second.html'), 'abc');
  expect(await scrape()).toContain('{part="reports"} 3');
  expect(count).toHaveBeenCalledTimes(1);
  addTrial(store, 'pass');
  expect(await scrape()).toContain('ordeal_trials{outcome="pass"} 1');
});

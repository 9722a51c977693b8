import { expect, it, onTestFinished } from 'vitest';
import { openNightlyRunLog } from '../../../history/store/nightly-run-log.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { buildItem, buildNightlyRun } from '../../series/nightly/records.ts';
import { createScratchFolder, runService, stopAndRemove } from '../running.ts';
import { addTrial } from '../stored-trials.ts';

it('lists and filters call the store of ordeal.yaml by its name', async () => {
  const store = openResultsDatabase(createScratchFolder(), 'write');
  addTrial(store, 'pass', 'none', { system: './ordeal.yaml', provenance: { systemName: 'my-store' } });
  store.close();
  const nights = openNightlyRunLog(store.directory, 'write');
  nights.save(buildNightlyRun(1, [buildItem({ system: './ordeal.yaml', systemName: 'my-store' })]));
  nights.close();
  const service = await runService(store.directory);
  onTestFinished(() => stopAndRemove(service));
  for (const path of ['/trials', '/nights', '/trials?system=my-store', '/nights?system=my-store']) {
    const page = await (await service.ask(path)).text();
    expect(page, path).toMatch(/my-store<\/option>.*my-store/s);
    expect(page, path).not.toContain('ordeal.yaml');
  }
});

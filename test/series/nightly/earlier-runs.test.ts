import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { formatNightlyRun } from '../../../cli/nightly/result.ts';
import { openNightlyRunLog } from '../../../history/store/nightly-run-log.ts';
import { formatAnnotations } from '../../../reports/nightly/annotations.ts';
import { renderIndex } from '../../../reports/nightly/index-page.ts';
import { buildNightlyPage } from '../../../reports/nightly/page-data.ts';
import { renderSummary } from '../../../reports/nightly/summary.ts';
import { inProcessShellIn, projectWith, read } from '../../project/projects.ts';
import { buildItem, buildNightlyRun } from './records.ts';

it.each([
  ['nightly', 64, 'not-built.js'],
  ['merge shard --shards 1', 4, 'shard 1 of 1 is missing'],
])('"%s --require-earlier" goes on only if the results folder records a night', async (command, laterCode, goesOn) => {
  const root = projectWith({ 'ordeal.yaml': 'system: ./not-built.js' });
  const run = (code = 4) => inProcessShellIn(root)(`${command} --require-earlier`, code);
  expect(await run()).toContain('start afresh');
  expect(read(root, 'ordeal-nightly/summary.md')).toMatch(/NO VERDICT.*start afresh/s);
  expect(existsSync(join(root, 'ordeal-data/ordeal.sqlite'))).toBe(false);
  using runLog = openNightlyRunLog(join(root, 'ordeal-data'), 'write');
  expect(await run()).toContain('start afresh');
  runLog.save(buildNightlyRun(1, [buildItem()]));
  expect(await run(laterCode)).toContain(goesOn);
});

it.each([0, 1])('a pass says whether it read no earlier night (%i earlier)', (count) => {
  const page = buildNightlyPage(buildNightlyRun(2, [buildItem()]), [buildNightlyRun(1, [])].slice(0, count));
  const warnings = formatAnnotations(page).filter((line) => line.startsWith('::warning'));
  for (const text of [formatNightlyRun(page, { out: 'out' }), renderSummary(page), renderIndex(page), warnings.join()])
    expect(/no earlier nightly run was read/i.test(text)).toBe(count === 0);
});

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openResultsDatabase } from '../../../../history/store/results-database.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { edit, inProcessShellIn, projectWith, read } from '../../../project/projects.ts';
import { writeRaft } from './mistakes.ts';

const NAME = 'raft-log-volatile';

it.skipIf((await lacksPtrace()) || lacks('go'))('a regression guards under a far longer election timeout', async () => {
  const root = projectWith({ 'ordeal.yaml': `{ node: ./${NAME}, workload: lin-kv, set: { raft-state: true } }` });
  const ordeal = inProcessShellIn(root);
  writeRaft('go', root, 'log-volatile');
  await ordeal('hunt --world simulator --seeds 100 --nodes 3 --faults kill --no-shrink --threads 1', 1);
  await ordeal('corpus add latest --name forgets --tries 20', 0);
  const { failoverMs, spec } = JSON.parse(read(root, 'test/corpus/forgets.json'));
  expect(failoverMs).toSatisfy((ms: number) => ms > 150 && ms < 300);

  edit(root, `${NAME}.go`, '= 150 * time.Milli', '= 2000 * time.Milli');
  edit(root, `${NAME}.go`, '= 50 * time.Milli', '= 500 * time.Milli');
  edit(root, `${NAME}.go`, '= 10 * time.Milli', '= 100 * time.Milli');
  execFileSync('go', ['build', '-ldflags=-w', `${NAME}.go`], { cwd: root });
  const { trial } = JSON.parse((await ordeal('corpus run --json', 1)).split('\n')[0]!);
  const store = openResultsDatabase(join(root, 'ordeal-data'), 'read');
  const failed = store.getTrial(trial);
  store.close();
  expect(Object(failed.spec).timeMs).toBeGreaterThan(5 * spec.timeMs);
});

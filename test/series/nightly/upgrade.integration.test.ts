import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openConnection } from '../../../history/store/results-database.ts';
import { NightlyWorkspace } from './workspace.ts';

const FORMER_ID = 'a'.repeat(12);
/** Every read misses every write but the first. */
const NODE = `export default {
  name: 'forgetful',
  operations: ['read', 'write'],
  nodes: 1,
  start(host) {
    const data = new Map();
    return {
      request({ f, key, value }, reply) {
        if (f === 'write' && !data.has(key)) data.set(key, value);
        reply.ok(f === 'read' ? (data.get(key) ?? null) : null);
      },
    };
  },
};`;
const configure = (expected: readonly string[]): string =>
  JSON.stringify({
    system: './node.mjs',
    corpus: null,
    matrices: [{ world: 'simulator', workloads: ['register'], faults: [[]], time: '300ms', seeds: 1 }],
    hunt: { share: 0 },
    expectedFailures: expected.map((failure) => ({ failure, reason: 'known', until: '2999-01-01' })),
  });

it('an open failure with a former id stays open, and its entry in the configuration is told the new id', async () => {
  const workspace = new NightlyWorkspace(configure([]));
  writeFileSync(join(workspace.directory, 'node.mjs'), NODE);
  const listIds = (out: string) => [
    ...new Set(workspace.result(out).night.items.flatMap((item) => item.fingerprint?.id ?? [])),
  ];
  expect((await workspace.nightly('first')).code).toBe(1);
  const [id = ''] = listIds('first');
  const db = openConnection(join(workspace.store, 'ordeal.sqlite'), 'write');
  db.prepare('UPDATE nights SET record = replace(record, ?, ?)').run(
    `"id":"${id}"`,
    `"id":"${FORMER_ID}","formerIds":["${FORMER_ID}"]`,
  );
  db.exec('DELETE FROM failures; UPDATE nights SET is_listed = 0');
  db.close();

  writeFileSync(workspace.config, configure([FORMER_ID]));
  const second = await workspace.nightly('second');
  expect(second).toMatchObject({ code: 1, out: expect.stringMatching(`${FORMER_ID}[^]*is now\\s+${id}`) });
  expect(workspace.result('second').failures).toMatchObject([{ id }]);

  const symptoms = workspace.result('second').night.items.flatMap(({ symptoms = [] }) => symptoms.map((one) => one.id));
  writeFileSync(workspace.config, configure([...new Set(symptoms)]));
  await workspace.nightly('third');
  expect(workspace.result('third').night.replays?.map(({ failure }) => failure)).toEqual([id]);
});

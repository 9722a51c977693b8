/** What is left of a failure that ran in a scratch store, as those of hunts and of shrinking do. */

import { readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { packBundle } from '../../history/bundle/bundle.ts';
import { openConnection, openResultsDatabase } from '../../history/store/results-database.ts';
import { indexTrials, TrialListing } from '../../history/store/trial-listing.ts';
import { importTrialBundle } from '../../series/import-bundle.ts';
import { createSingleTrialOptions, withRunner } from '../../series/runner.ts';
import { BUILT_IN_DEFINITIONS } from '../../trial/spec/definitions.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { withFile } from '../../trial/spec/user-files.ts';
import { lacks, lacksPtrace } from '../needs.ts';
import { projectWith, read, shellIn } from '../project/projects.ts';

const CRASHING = `
import { writeFileSync } from 'node:fs';
writeFileSync(process.argv[2] + '/wal', 'torn');
throw new Error('cannot recover ' + process.argv[2] + '/wal');
`;
const CLIENT = `console.log('{"ready": ["read", "write"]}'); process.stdin.resume();`;
const CONFIG = `
system:
  name: ledger
  nodes: 1
  command: [node, ./store.mjs, "{directory}"]
  client: { command: [node, ./client.mjs] }
`;

it("has its nodes' files and the system's name, and no path of this machine", async () => {
  const root = projectWith({ 'ordeal.yaml': CONFIG, 'store.mjs': CRASHING, 'client.mjs': CLIENT });
  const definitions = await withFile(BUILT_IN_DEFINITIONS, 'system', './ordeal.yaml', join(root, 'ordeal.yaml'));
  const spec = parseSpec({ seed: 1, system: './ordeal.yaml', definitions, faults: [] });
  const store = openResultsDatabase(join(root, 'ordeal-data'), 'write');
  const listOwnFolders = () => readdirSync(tmpdir()).filter((name) => name.includes(`-${process.pid}-`));
  const foldersBefore = listOwnFolders();
  const { id, reportPath } = await withRunner({}, async (runner) => {
    const [kept] = await Promise.all([
      runner.run(spec, createSingleTrialOptions()),
      runner.run(spec, createSingleTrialOptions()),
    ]);
    return importTrialBundle(store, kept?.bundle ?? '', spec);
  });
  expect(read(store.directory, 'nodes', id, 'nodes/n1/wal')).toBe('torn');
  expect(listOwnFolders().filter((name) => !foldersBefore.includes(name))).toEqual([]);

  const bundle = packBundle(store, id);
  for (const text of [read(reportPath ?? ''), gunzipSync(bundle.subarray(bundle.indexOf('\n') + 1)).toString()]) {
    expect(text.includes('cannot recover nodes/n1/wal')).toBe(true);
    expect(text.match(new RegExp(`.{0,40}(${root}|ordeal-[0-9a-f]{6}-).{0,40}`, 'g'))).toBeNull();
  }

  expect(read(reportPath ?? '')).toMatch(/<title>[^<]*ledger/);
  const db = openConnection(store.file, 'write');
  indexTrials(db);
  const listing = new TrialListing(db);
  expect(['ledger', './ordeal.yaml', 'other'].map((system) => listing.page({ system }, 9).total)).toEqual([1, 1, 0]);
  expect(listing.resolveSystemName('ledger')).toBe('./ordeal.yaml');
  db.close();
  store.close();
});

it.skipIf(lacks('python3') || (await lacksPtrace()))('a simulated program leaves its files too', async () => {
  const root = projectWith({ 'node.py': 'with open("wal", "w") as file: file.write("torn")\nraise Exception("no")' });
  await shellIn(root)('run --node python3\t./node.py --workload echo --world simulator --nodes 1 --faults none', 4);
  const [id = ''] = readdirSync(join(root, 'ordeal-data/nodes'));
  expect(read(root, 'ordeal-data/nodes', id, 'nodes/n0/wal')).toBe('torn');
});

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { dropFilesOf, holdFiles, takeFiles } from '../../series/held-files.ts';
import { scratchDirectory } from '../history/scratch.ts';

it('the files of a failure are held until they are taken, or until their own runner ends', async () => {
  const owners = { ended: {}, running: {} };
  const kept = scratchDirectory();
  for (const [bundle, owner] of Object.entries(owners)) {
    const folder = scratchDirectory();
    writeFileSync(join(folder, 'data'), bundle);
    await holdFiles(owner, folder, bundle, 'stale-read');
  }
  dropFilesOf(owners.ended);
  for (const bundle of Object.keys(owners)) takeFiles(bundle, join(kept, bundle));
  expect(readdirSync(kept)).toEqual(['running']);
  expect(readFileSync(join(kept, 'running/data'), 'utf8')).toBe('running');
});

import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { scratchDirectory } from '../history/scratch.ts';

const CHECK = fileURLToPath(new URL('check.mjs', import.meta.url));
const STEPS = ['doctor', 'run', 'check', 'report', 'serve', 'repro'];

describe('the check of a platform', () => {
  it('passes here', () => {
    const { status, stdout, stderr } = spawnSync(process.execPath, [CHECK], { encoding: 'utf8' });
    expect(stdout.match(/(?<=^ok +)\w+/gm), stdout + stderr).toEqual(STEPS);
    expect(status).toBe(0);
  });

  it('fails each step for an Ordeal that does nothing', () => {
    const folder = scratchDirectory();
    mkdirSync(join(folder, 'bin'));
    writeFileSync(join(folder, 'bin/ordeal.mjs'), '');
    const env = { ...process.env, TMPDIR: folder, TEMP: folder };
    const { status, stdout } = spawnSync(process.execPath, [CHECK, folder], { encoding: 'utf8', env });
    expect(stdout.match(/(?<=^FAIL +)\w+/gm)).toEqual(STEPS);
    expect(status).toBe(1);
  });
});

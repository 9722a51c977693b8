import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { main } from '../../../../cli/main.ts';
import { trial } from '../../../../library/trial.ts';
import { lacks } from '../../../needs.ts';

// As AppArmor does, refuses to mount below some folders.
vi.mock('node:child_process', async (original) => {
  const real = await original<typeof import('node:child_process')>();
  const spawnSync = (file: string, words: string[], options: object) =>
    words.some((word) => word.includes('/denied/'))
      ? { status: 1, stderr: 'Permission denied\n' }
      : real.spawnSync(file, words, options);
  return { ...real, spawnSync };
});

const folder = fs.mkdtempSync(`${tmpdir()}/ordeal-place-`);
fs.mkdirSync(`${folder}/denied`);
afterAll(() => fs.rmSync(folder, { recursive: true }));

async function doctor(store: string): Promise<string> {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await main(['doctor', '--store', store]);
  const out = write.mock.calls.map(([text]) => text).join('');
  write.mockRestore();
  return out;
}

describe.skipIf(lacks('mount'))('the trial mount', () => {
  it('is made where the store will be, and leaves nothing there', async () => {
    expect(await doctor(`${folder}/denied/store`)).toMatch(/note +fuse .*failed in \/.+\/denied .*use --store/);
    expect(await doctor(`${folder}/store`)).toMatch(/ok +fuse/);
    expect(fs.readdirSync(folder, { recursive: true })).toEqual(['denied']);
  });

  it('refuses a trial before it starts', async () => {
    const refused = trial({ system: 'redis', faults: ['power'], store: `${folder}/denied/store` });
    await expect(refused).rejects.toThrow(/"power" is not possible here: .*use --store/);
  });
});

import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { computeCodeIdentity, whyIncompatible } from '../../../series/queue/identity.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { lacks } from '../../needs.ts';

it.skipIf(lacks('git'))('an uncommitted change of any module, on either side, is other code', () => {
  const cwd = scratchDirectory();
  vi.stubEnv('ORDEAL_PROJECT', cwd);
  onTestFinished(() => void vi.unstubAllEnvs());
  const write = (name: string, text = '') => writeFileSync(join(cwd, name), text);
  const identify = () =>
    computeCodeIdentity([{ role: 'system', name: './system.mjs', path: join(cwd, 'system.mjs'), sha256: '' }]);
  function expectNoticed(name: string, change = () => write(name, 'pass')): void {
    const before = identify();
    change();
    expect(whyIncompatible(identify(), before)).toContain(name);
    expect(whyIncompatible(before, identify())).toContain(name);
  }
  mkdirSync(join(cwd, 'db'));
  for (const name of ['system.mjs', 'server.py', 'log.py', 'db/wal.py']) write(name, "'./server.py'");
  expectNoticed('log.py');
  for (const command of [
    'init',
    'add .',
    '-c user.name=a -c user.email=a@example.com -c commit.gpgsign=false commit -m first',
  ])
    execFileSync('git', command.split(' '), { cwd, stdio: 'pipe' });
  expectNoticed('db/wal.py');
  expectNoticed('db/wal.py', () => rmSync(join(cwd, 'db/wal.py')));
  expectNoticed('db/new.py');
  const before = identify();
  write('notes.txt');
  expect(whyIncompatible(identify(), before)).toBeNull();
});

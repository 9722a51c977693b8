import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, it, onTestFinished } from 'vitest';
import { scratchDirectory } from '../history/scratch.ts';

const MODULE = new URL('../../runtime/temporary-folder.ts', import.meta.url).href;

/** Starts a process that makes a folder in `parent` and waits. */
async function startOwner(parent: string) {
  const script = `const { createTemporaryFolder } = await import(process.argv[1]);
    console.log(createTemporaryFolder(process.argv[2]).path);
    process.stdin.resume();`;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', script, MODULE, parent]);
  onTestFinished(() => void child.kill());
  const [folder] = await once(createInterface(child.stdout), 'line');
  return { child, folder: String(folder) };
}

it('a later run removes the temporary folders of a killed one, and nothing else', async () => {
  const parent = scratchDirectory();
  const running = await startOwner(parent);
  const killed = await startOwner(parent);
  const ofAnotherContainer = killed.folder.replace(/ordeal-\w{6}(?=-\d+-\w{6}$)/, 'ordeal-000000');
  const results = join(parent, 'ordeal-data');
  for (const folder of [ofAnotherContainer, results]) mkdirSync(folder);
  writeFileSync(join(results, 'report.html'), '');
  symlinkSync(results, join(killed.folder, 'reports'), 'junction');
  killed.child.kill('SIGKILL');
  await once(killed.child, 'close');
  expect(existsSync(killed.folder)).toBe(true);

  await startOwner(parent);
  const kept = [running.folder, ofAnotherContainer, join(results, 'report.html')];
  expect([killed.folder, ...kept].filter((path) => existsSync(path))).toEqual(kept);
});

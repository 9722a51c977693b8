import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { MountedDisk } from '../../../../world/processes/disk/mounted-disk.ts';
import { lacks } from '../../../needs.ts';
import { DURABLE_CONTENT_BY_CASE, NEW, OLD, WRITE_SCRIPT } from '../../disk/ways-to-write.ts';

const CUT = { order: 'cut', tearSeed: null } as const;

async function mount(fill = (directory: string) => fs.writeFileSync(`${directory}/f`, OLD)) {
  const directory = fs.mkdtempSync(`${tmpdir()}/ordeal disk, é-`);
  fill(directory);
  const messages: string[] = [];
  const tell = (text: string): void => void messages.push(text);
  const disk = new MountedDisk(directory, { failed: tell, unsupported: tell });
  onTestFinished(async () => {
    await disk.ask({ order: 'unmount' });
    fs.rmSync(directory, { recursive: true });
  });
  await disk.mounted;
  expect(messages).toEqual([]);
  return { directory, file: `${directory}/f`, disk, told: messages };
}

describe.skipIf(lacks('mount'))('a mounted disk', () => {
  it.each(DURABLE_CONTENT_BY_CASE)('keeps what %s makes durable, and no more', async (name, left) => {
    const { directory, file, disk } = await mount();
    execFileSync('python3', ['-IS', WRITE_SCRIPT, directory, name]);
    await disk.ask(CUT);
    expect(fs.readFileSync(file, 'latin1')).toBe(left);
  });

  it.each([
    ['keeps what was stored through mmap before', true, NEW],
    ['loses what was stored through mmap without', false, OLD],
  ])('%s the order to sync', async (_, syncs, left) => {
    const { directory, file, disk } = await mount();
    const program = spawn('python3', ['-IS', WRITE_SCRIPT, directory, 'mmap_held']);
    onTestFinished(() => void program.kill('SIGKILL'));
    await once(program.stdout, 'data');
    if (syncs) await disk.ask({ order: 'sync' });
    await disk.ask(CUT);
    expect(fs.readFileSync(file, 'latin1')).toBe(left);
  });

  it.each([
    ['full', false],
    ['write-error', true],
    ['sync-error', true],
  ] as const)('keeps mapped pages for the next process under "%s", and fails only syncs', async (kind, failsSyncs) => {
    const { directory, file, disk } = await mount();
    const sequences = fc.array(fc.constantFrom('msync', 'grow', 'close'), { minLength: 1, maxLength: 5 });
    const keepsPages = fc.property(sequences, async (calls) => {
      // This sync also shows that the healthy disk reports no error of an earlier sequence.
      fs.writeFileSync(file, OLD, { flag: 'rs+' });
      await disk.ask({ order: 'trouble', trouble: { kind } });
      const failed = String(execFileSync('python3', ['-IS', WRITE_SCRIPT, directory, 'mmap_calls', ...calls]));
      await disk.ask({ order: 'trouble', trouble: { kind: 'none' } });
      expect(failed).toBe(calls.filter((call) => failsSyncs && call === 'msync').join(''));
      expect(fs.readFileSync(file, 'latin1').match(/^N*/)?.[0]).toHaveLength(calls.length);
    });
    await fc.assert(keepsPages, { numRuns: 10 });
  });

  it.each(['write-error', 'full'] as const)(
    'shows the next process nothing of a write refused under "%s"',
    async (kind) => {
      const { file, disk } = await mount();
      fs.truncateSync(file, 65_536);
      // This also fills the kernel's cache.
      const before = fs.readFileSync(file);
      await disk.ask({ order: 'trouble', trouble: { kind } });
      const hidesWrite = fc.property(
        fc.integer({ min: 4096, max: 50_000 }),
        fc.integer({ min: 1, max: 9000 }),
        (at, length) => {
          const descriptor = fs.openSync(file, 'r+');
          expect(() => fs.writeSync(descriptor, 'N'.repeat(length), at)).toThrow(/EIO|ENOSPC/);
          fs.closeSync(descriptor);
          expect(fs.readFileSync(file).equals(before)).toBe(true);
        },
      );
      await fc.assert(hidesWrite, { numRuns: 20 });
    },
  );

  it('loses mapped pages whose write-back failed in a power cut', async () => {
    const { directory, file, disk } = await mount();
    await disk.ask({ order: 'trouble', trouble: { kind: 'write-error' } });
    execFileSync('python3', ['-IS', WRITE_SCRIPT, directory, 'mmap_calls', 'msync']);
    await disk.ask(CUT);
    expect(fs.readFileSync(file, 'latin1')).toBe(OLD);
  });

  it('when full, takes a write into reserved space, and refuses one into a hole', async () => {
    const { directory, file, disk } = await mount();
    execFileSync('python3', ['-IS', WRITE_SCRIPT, directory, 'reserve_and_hole']);
    await disk.ask({ order: 'trouble', trouble: { kind: 'full' } });
    const descriptor = fs.openSync(file, 'r+');
    onTestFinished(() => fs.closeSync(descriptor));
    expect([0, 8192].map((at) => fs.writeSync(descriptor, NEW, at))).toEqual([4096, 4096]);
    for (const at of [4096, 12_288]) expect(() => fs.writeSync(descriptor, NEW, at)).toThrow('ENOSPC');
  });

  it('refuses and names the features that it lacks', async () => {
    const { directory, disk, told: messages } = await mount();
    for (const name of ['O_TMPFILE', 'xattr'])
      expect(String(spawnSync('python3', ['-IS', WRITE_SCRIPT, directory, name]).stderr)).toContain('Errno 95');
    await disk.ask(CUT);
    expect(messages).toContain('extended attributes');
  });

  it('keeps links, modes, odd names and large directories through a mount', async () => {
    const list = (cwd: string): string[] =>
      execFileSync('find', ['.', '!', '-type', 'd', '-printf', '%p %M %n %s %l\n'], { cwd, encoding: 'latin1' })
        .split('\n')
        .sort();
    let before: string[] = [];
    const { directory, disk } = await mount((cwd) => {
      const script = 'mkdir d; seq 700 | split -l1 - d/; ln d/aa h; chmod 400 h; ln -s d/ab s; :>"$(printf "\\377")"';
      execFileSync('sh', ['-ec', script], { cwd });
      before = list(cwd);
    });
    expect(list(directory)).toEqual(before);
    expect(String(execFileSync('sh', ['-c', 'cat d/* | wc -l'], { cwd: directory }))).toBe('700\n');
    await disk.ask(CUT);
    expect(list(directory)).toEqual(before);
  });

  it.each([
    ['full', 'ENOSPC'],
    ['write-error', 'EIO'],
    ['sync-error', 'EIO'],
  ] as const)('answers a durable append under "%s" with %s, and does not keep it', async (kind, code) => {
    const { file, disk } = await mount();
    await disk.ask({ order: 'trouble', trouble: { kind } });
    expect(() => fs.appendFileSync(file, NEW, { flag: 'as' })).toThrow(code);
    expect((await disk.ask(CUT))?.counts.refused).toBe(1);
    expect(fs.readFileSync(file, 'latin1')).toBe(OLD);
  });
});

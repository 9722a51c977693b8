import fs from 'node:fs';
import { describe, expect, it } from 'vitest';
import { MS } from '../../../../../history/time-units.ts';
import { lacks, lacksPtrace } from '../../../../needs.ts';
import { DURABLE_CONTENT_BY_CASE, NEW, OLD, WRITE_SCRIPT } from '../../../disk/ways-to-write.ts';
import { createMachine } from './machine.ts';

/** Unlike a mount without a reaper, the simulator sees syncfs. */
const KEPT_ONLY_HERE = ['syncfs'];

describe.skipIf(lacks('python3') || (await lacksPtrace()))("a simulated server's disk", () => {
  const lacksDirect = lacks('direct-writes');
  const cases = DURABLE_CONTENT_BY_CASE.filter(([name]) => !(lacksDirect && name.includes('O_DIRECT')));
  it.each(cases)('keeps what %s makes durable on processes, and no more', async (name, left) => {
    const machine = await createMachine();
    fs.writeFileSync(`${machine.folder}/f`, OLD);
    const program = machine.start('n1', [fs.readFileSync(WRITE_SCRIPT, 'utf8'), '.', name]);
    machine.bench.runUntil(() => program.outcome !== 'waiting');
    expect(program).toMatchObject({ outcome: 'exited', detail: 0, errors: '' });
    expect(machine.cut().unseen).toEqual([]);
    expect(machine.read('f')).toBe(KEPT_ONLY_HERE.includes(name) ? NEW : left);
  });

  it('keeps unsynced data through a kill, loses it in a later cut, and says so', async () => {
    const machine = await createMachine();
    machine.disk.noteServing();
    machine.run("f = opened('log'); write(f, b'one'); fsync(f); write(f, b'two')");
    machine.kill();
    expect(machine.run("said = drain(opened('log'))")).toBe('onetwo');
    expect(machine.cut()).toMatchObject({
      writes: 3,
      syncs: 1,
      lost: { files: [{ path: 'log', bytes: 3, syncs: 1 }] },
    });
    expect(machine.read('log')).toBe('one');
  });

  it.each([
    ['as standard error', "dup2(opened('f'), 2); write(2, b'new'); fsync(2)"],
    ['elsewhere', "write(opened('/tmp/elsewhere.dat'), b'new'); rename('/tmp/elsewhere.dat', 'f'); fsync(opened('f'))"],
  ])('spares a file that was written %s, and only that', async (_, line) => {
    const machine = await createMachine();
    expect(machine.run(`g = opened('g'); ${line}`)).toBe('ok');
    machine.run("write(g, b'lost')");
    machine.cut();
    expect(machine.read('f')).toBe('new');
    expect(machine.read('g')).toBe('');
  });

  it('keeps what was synced through a mapping from elsewhere, and loses a later write', async () => {
    const machine = await createMachine();
    machine.run("f = opened('/tmp/f'); write(f, b'old'); m = mmap.mmap(f, 0); rename('/tmp/f', 'f'); fsync(f)");
    expect(machine.run("m[:] = b'mid'; m.flush(); pwrite(f, b'new', 0)")).toBe('ok');
    machine.cut();
    expect(machine.read('f')).toBe('mid');
  });

  it('does not take writes to a spared file as proof that a cut had an effect', async () => {
    const machine = await createMachine();
    machine.run("f = opened('f'); dup2(f, 2); write(2, b'old'); ftruncate(f, 2)");
    machine.disk.syncAll();
    machine.run("allocate(f, 0, 0, 9000); write(f, b'more')");
    expect(machine.cut()).toMatchObject({ writes: 0, unseen: ['f'] });
  });

  it('gives the files that a cut brings back their times and inode numbers, cut after cut', async () => {
    const machine = await createMachine();
    const list = "said = [(s.st_ino, s.st_mtime_ns) for s in map(lstat, ['a', 'b', 'c', 'd', 'd/e'])]";
    machine.run("mkdir('d'); [opened(name) for name in ['a', 'b', 'c', 'd/e']]; utime('b', (5, 5)); sync()");
    const before = machine.run(list);
    for (let cuts = 0; cuts < 2; cuts++) {
      machine.run("unlink('a'); opened('a'); rename('b', 'c'); rename('d', 'moved')");
      expect(machine.cut().lost?.directoryChanges).toBe(4);
      expect(machine.run(list)).toBe(before);
    }
  });

  it('updates times for a rename, and for the sync of a mapped write', async () => {
    const machine = await createMachine(1, false);
    machine.run("f = opened('f'); write(f, b'old'); m = mmap.mmap(f, 0)");
    const isUpdated = (time: string, line: string) =>
      machine.run(`before = fstat(f).${time}; fsync(f); ${line}; said = fstat(f).${time} > before`);
    expect(isUpdated('st_mtime_ns', 'm.flush()')).toBe('False');
    expect(isUpdated('st_mtime_ns', "m[:] = b'new'; m.flush()")).toBe('True');
    expect(isUpdated('st_ctime_ns', "rename('f', 'g')")).toBe('True');
  });

  it.each([
    ["unlink('f')", false],
    ["rename('g', 'f'); pwrite(f, b'new', 0)", false],
    ["rename('g', 'f'); write(f, b'more')", true],
    ["write(f, b'more'); unlink('f')", true],
    ["ftruncate(f, 9000); sync(); unlink('f'); pwrite(f, b'hole', 5000)", true],
    ["unlink('f'); fdatasync(f); f = open('.', O_RDONLY)", true],
  ])('commits the journal for a deleted file only if its fdatasync needs that: %s', async (line, isCommitted) => {
    const machine = await createMachine();
    machine.run("f = opened('f'); write(f, b'old'); opened('g'); sync()");
    expect(machine.run(`${line}; opened('other'); fdatasync(f)`)).toBe('ok');
    machine.cut();
    expect(machine.read('other')).toBe(isCommitted ? '' : null);
  });

  it('finishes a sync whose descriptor another thread closes', async () => {
    const machine = await createMachine();
    machine.disk.setFault({ kind: 'slow', delayMs: 100 });
    machine.run("f = opened('f'); write(f, b'kept'); aside(lambda: fsync(f))");
    machine.bench.runFor(10 * MS);
    machine.run("dup2(opened('g'), f)");
    machine.bench.runFor(200 * MS);
    machine.cut();
    expect(machine.read('f')).toBe('kept');
    expect(machine.disk.counts.slowed).toBe(1);
  });

  it.each([
    ['stalled', ''],
    ['none', 'new'],
  ] as const)('finishes a stalled sync only when the fault ends (then: %s)', async (kind, kept) => {
    const machine = await createMachine();
    machine.run("f = opened('f'); sync()");
    machine.disk.setFault({ kind: 'stalled' });
    machine.run("write(f, b'new'); aside(lambda: fsync(f))");
    machine.bench.runFor(10_000 * MS);
    machine.disk.setFault({ kind });
    machine.bench.runFor(100 * MS);
    machine.cut();
    expect(machine.read('f')).toBe(kept);
    expect(machine.disk.counts).toMatchObject({ slowed: 1, refused: 0 });
  });

  it.each([
    ['goes on', 'old'],
    ['restarts', 'new'],
    ['takes another descriptor', 'new'],
  ])('if a program %s after a failed sync and syncs again, keeps "%s"', async (step, left) => {
    const machine = await createMachine();
    machine.run("f = opened('f'); write(f, b'old'); sync()");
    machine.disk.setFault({ kind: 'sync-error' });
    expect(machine.run("pwrite(f, b'new', 0); fsync(f)")).toBe('EIO');
    machine.disk.setFault({ kind: 'none' });
    if (step === 'restarts') machine.kill();
    if (step !== 'goes on') machine.run("f = opened('f')");
    expect(machine.run("fsync(f); said = drain(opened('f'))")).toBe('new');
    expect(machine.cut().lost?.files).toMatchObject(left === 'old' ? [{ path: 'f', bytes: 3, syncFailed: true }] : []);
    expect(machine.read('f')).toBe(left);
  });

  it('holds syncs back until the cut, and no longer', async () => {
    const machine = await createMachine();
    machine.run("f = opened('f'); fsync(f)");
    machine.disk.stallSyncs();
    machine.run("write(f, b'lost'); aside(lambda: fsync(f))");
    machine.bench.runFor(500 * MS);
    machine.cut();
    expect(machine.run("sync(); said = drain(opened('f'))")).toBe('');
    expect(machine.bench.now()).toBeLessThan(1000 * MS);
  });

  it.each([
    ['full', 'ok ENOSPC ENOSPC ENOSPC ok ok False'],
    ['write-error', 'EIO EIO EIO EIO ok ok True'],
    ['sync-error', 'ok ok ok ok EIO ok True'],
  ] as const)('under "%s" refuses only the calls that it must, also after a restart', async (kind, expected) => {
    const machine = await createMachine();
    machine.run("allocate(opened('f'), 1, 0, 8192)");
    machine.disk.setFault({ kind });
    machine.kill();
    const results = [
      "f = opened('f'); pwrite(f, b'x', 5000)",
      "pwrite(f, b'x', 9000)",
      'allocate(f, 0, 0, 20000)',
      "mkdir('d')",
      'fsync(f)',
      "write(opened('/tmp/elsewhere.dat', O_SYNC), b'x')",
      "said = statvfs('.').f_bavail > 0",
    ].map((line) => machine.run(line));
    expect(results.join(' ')).toBe(expected);
    expect(machine.disk.setFault({ kind: 'none' }).refused).toBe(expected.match(/\bE/g)?.length);
    expect(machine.run("pwrite(f, b'x', 30000); fsync(f)")).toBe('ok');
  });

  it('without a mount reports no call, takes no memory for reserved space, and damages recent files', async () => {
    const machine = await createMachine(1, false);
    const program = machine.start();
    machine.run("for name in 'abcdefghijkl': f = opened(name); write(f, b'data'); fsync(f)");
    machine.run("allocate(f, 0, 0, 1 << 26); rename('l', 'log')");
    expect(program.records.filter(({ subject }) => subject === 'disk')).toEqual([]);
    expect(fs.statSync(`${machine.folder}/log`).blocks * 512).toBeLessThan(1 << 22);
    machine.kill();
    expect(machine.disk.damage({ truncate: true, block: 0, bit: 0 })).toMatchObject({
      file: 'log',
      removedBytes: 1 << 26,
    });
  });

  it('cuts and wipes files that the store has made read-only', async () => {
    const machine = await createMachine();
    machine.run(
      "mkdir('d'); f = opened('d/f'); fsync(f); write(f, b'x'); opened('d/g'); chmod(f, 0o400); chmod('d', 0o500)",
    );
    machine.cut();
    expect(machine.run("said = listdir('d'), stat('d/f').st_size, oct(stat('d').st_mode)")).toBe(
      "(['f'], 0, '0o40500')",
    );
    machine.kill();
    expect(machine.disk.wipe()).toEqual({ wiped: true, files: ['d'] });
    expect(machine.run('said = listdir()')).toBe('[]');
  });
});

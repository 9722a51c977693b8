import { describe, expect, it } from 'vitest';
import { SECOND } from '../../../../../history/time-units.ts';
import { lacks, lacksPtrace } from '../../../../needs.ts';
import { createMachine, type Machine } from './machine.ts';

/** The file `f` has two durable pages that begin with "o", and is mapped as `m`. */
async function createMappedFile(): Promise<Machine> {
  const machine = await createMachine();
  machine.run("P = mmap.PAGESIZE; f = opened('f'); ftruncate(f, 2 * P); m = mmap.mmap(f, 0); m[::P] = b'oo'");
  machine.disk.syncAll();
  return machine;
}

const readLetters = (machine: Machine) => machine.read('f')?.replaceAll('\0', '');

describe.skipIf(lacks('python3') || (await lacksPtrace()))('a simulated power cut of a mapped file', () => {
  it.each([
    ['an msync of one page', 'm.flush(P, 1)', 'oN'],
    ['an msync of another mapping, with an offset', 'mmap.mmap(f, P, offset=P).flush()', 'oN'],
    ['MS_ASYNC and munmap', 'check(libc.msync(address_of(m), long(2 * P), 1)); m.close(); close(f)', 'oo'],
    ['munmap and fsync', 'm.close(); fsync(f)', 'NN'],
    ['a write just after the sync', "m.flush(); m[:1] = b'x'; pwrite(f, b'y', P)", 'NN'],
    ['a return to the bytes before the setup', 'm[0] = 0; m.flush()', 'N'],
    ['a return to the bytes before a write', "pwrite(f, b'x', 0); m[:1] = b'o'; m.flush()", 'oN'],
    ['a return to the bytes before a hole', "allocate(f, 3, 0, P); m[:1] = b'o'; m.flush()", 'oN'],
    ['a return to the bytes before a truncation', "ftruncate(f, 0); ftruncate(f, P); m[:1] = b'o'; fsync(f)", 'o'],
    ['mremap', "m.resize(99 * P); m[-1:] = b'E'; m.flush(); m[-1:] = b'x'", 'NNE'],
    ['an unsynced truncation and removal', "m.flush(); m[:1] = b'x'; ftruncate(f, 1); unlink('f')", 'NN'],
    [
      'a rename over it',
      "g = opened('g'); ftruncate(g, 1); mmap.mmap(g, 0)[:] = b'G'; rename('g', 'f'); sync_folder()",
      'G',
    ],
  ])('keeps what is durable after %s, and no more', async (_, line, left) => {
    const machine = await createMappedFile();
    expect(machine.run(`m[::P] = b'NN'; ${line}`)).toBe('ok');
    expect({ unseen: machine.cut().unseen, left: readLetters(machine) }).toEqual({ unseen: [], left });
  });

  it('reaches a file that was mapped before it had a name', async () => {
    const machine = await createMachine();
    machine.run("f = open('.', O_TMPFILE | O_RDWR); ftruncate(f, 1); m = mmap.mmap(f, 0)");
    machine.run("check(libc.linkat(-100, b'/proc/self/fd/%d' % f, -100, b't', 0x400)); rename('t', 'f')");
    machine.run("m[:] = b'N'; m.flush(); m[:] = b'x'");
    machine.cut();
    expect(readLetters(machine)).toBe('N');
  });

  it('loses what a killed process wrote, and counts only the writes after the setup', async () => {
    const machine = await createMappedFile();
    machine.run("m[:1] = b'N'");
    machine.kill();
    expect(machine.run("said = read(opened('f'), 1).decode()")).toBe('N');
    expect(machine.cut()).toMatchObject({ writes: 1, lost: { files: [{ path: 'f', bytes: 4096 }] } });
    expect(readLetters(machine)).toBe('oo');
  });

  it('does not trust the files’ seals, which a write through a mapping leaves intact', async () => {
    const machine = await createMachine();
    machine.run("f = opened('f'); write(f, b'o')");
    expect(machine.disk.trustsSeals).toBe(true);
    machine.run("mmap.mmap(f, 0)[:] = b'N'");
    expect(machine.disk.trustsSeals).toBe(false);
  });

  it('keeps what Linux has written back while the program was idle', async () => {
    const machine = await createMappedFile();
    machine.run("m[:1] = b'N'");
    machine.bench.runFor(30 * SECOND);
    machine.run("m[P] = ord('x')");
    machine.cut();
    expect(readLetters(machine)).toBe('No');
  });

  it('reaches the end of 64 GB of holes, through a mapping that became writable later', async () => {
    const machine = await createMachine();
    machine.run("f = opened('f'); size = long(1 << 36); ftruncate(f, size.value); libc.mmap.restype = long");
    machine.run('at = libc.mmap(None, size, 1, 1, f, long(0)); check(libc.mprotect(long(at), size, 3))');
    machine.run("at += size.value - 1; ctypes.memmove(at, b'N', 1); fsync(f); ctypes.memmove(at, b'x', 1)");
    expect(machine.cut().unseen).toEqual([]);
    expect(machine.run("said = pread(opened('f'), 9, (1 << 36) - 1).decode()")).toBe('N');
  });
});

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Inode } from '../../../world/disk/inode.ts';
import { inMemory, resized, written } from './in-memory.ts';

const name = fc.constantFrom('a', 'b', 'c');
const step = fc.record({
  f: fc.constantFrom('write', 'write', 'write', 'truncate', 'sync', 'rename', 'remove', 'tidy'),
  name,
  other: name,
  at: fc.nat(1500),
  length: fc.integer({ min: 1, max: 1500 }),
});

describe('the disk model', () => {
  it('keeps the whole pages of a synced range, whatever came before', async () => {
    const range = fc.tuple(fc.nat(20_000), fc.integer({ min: 1, max: 5000 }));
    const earlier = fc.array(
      fc.tuple(fc.constantFrom('write', 'write', 'direct', 'truncate', 'punch', 'range'), range),
    );
    await fc.assert(
      fc.property(earlier, range, fc.option(fc.nat()), (steps, last, seed) => {
        const { disk, open, read } = inMemory();
        const file = open('a');
        for (const [index, [f, [at, length]]] of [...steps, ['range', last] as const].entries()) {
          if (f === 'truncate') disk.truncate(file, at);
          else if (f === 'punch') disk.punchHole(file, at, at + length);
          else disk[f === 'direct' ? 'writeDirect' : 'write'](file, at, Buffer.alloc(length, index + 1));
          if (f === 'range') disk.sync(file, true, [at, at + length]);
        }
        const readSynced = () => read(file).subarray(last[0] - (last[0] % 4096), last[0] + last[1]);
        const synced = readSynced();
        disk.cutPower(seed);
        expect(readSynced().equals(synced)).toBe(true);
      }),
      { numRuns: 300 },
    );
  });

  it('cut in order, leaves each file and directory as at some moment since its last sync, within its memory limit', async () => {
    const steps = fc.array(step, { maxLength: 40, size: 'max' });
    const property = fc.property(steps, fc.constantFrom(1000, 6000, 1e9), (all, undoBytesMax) => {
      const { disk, open, read } = inMemory(undoBytesMax);
      const listing = (): string => String([...disk.root.entries].map(([name, { id }]) => name + id).sort());
      // The naive twin keeps a copy of every state.
      const states = new Map<Inode, Buffer[]>();
      const listings = [listing()];
      for (const [index, { f, name, other, at, length }] of all.entries()) {
        const file = open(name);
        listings.push(listing());
        const own = states.get(file) ?? [Buffer.alloc(0)];
        states.set(file, own);
        const before = own.at(-1) as Buffer;
        const bytes = Buffer.alloc(length, index + 1);
        if (f === 'write') {
          disk.write(file, at, bytes);
          for (let end = 512 - (at % 512); end < length + 512; end += 512)
            own.push(written(before, at, bytes.subarray(0, end)));
        } else if (f === 'truncate') {
          // A change of size may overtake unsynced writes; another test has that.
          disk.sync(file);
          disk.truncate(file, at);
          states.set(file, [before, resized(before, at)]);
        } else if (f === 'sync') {
          for (const inode of [file, disk.root]) disk.sync(inode);
          states.set(file, [before]);
          listings.length = 0;
        } else if (f === 'rename') disk.rename(disk.root, name, disk.root, other);
        else if (f === 'remove') disk.remove(disk.root, name);
        else disk.runWriteback();
        listings.push(listing());
        expect(disk.undoBytes).toBeLessThanOrEqual(undoBytesMax);
      }
      disk.cutPower(null);
      expect(listings).toContain(listing());
      for (const file of disk.root.entries.values())
        expect(states.get(file)?.some((state) => state.equals(read(file)))).toBe(true);
    });
    await fc.assert(property, { seed: 1, numRuns: 1000 });
  });

  it('loses recent writes, says which, and keeps those older than 30 s', () => {
    const { disk, clock, open, read } = inMemory();
    const log = open('log');
    disk.sync(log);
    disk.write(log, 0, Buffer.from('old'));
    clock.ms = 31_000;
    disk.write(log, 3, Buffer.from('recent'));
    disk.runWriteback();
    expect(disk.cutPower(null).files).toEqual([{ path: 'log', bytes: 6, syncedAgoMs: 31_000, syncs: 0 }]);
    expect(String(read(log))).toBe('old');
  });

  it('keeps a rename once it is 5 s old', () => {
    for (const [ms, left] of [
      [4999, 'a'],
      [5000, 'b'],
    ] as const) {
      const { disk, clock, open } = inMemory();
      disk.sync(open('a'));
      disk.rename(disk.root, 'a', disk.root, 'b');
      clock.ms = ms;
      disk.runWriteback();
      disk.cutPower(null);
      expect([...disk.root.entries.keys()]).toEqual([left]);
    }
  });

  it('keeps a committed change of size without the writes before it', () => {
    const { disk, open, read } = inMemory();
    disk.write(open('a'), 0, Buffer.from('data'));
    disk.truncate(open('a'), 6);
    disk.sync(disk.root);
    disk.cutPower(null);
    expect(read(open('a'))).toEqual(Buffer.alloc(6));
  });

  it('keeps a direct write over durable bytes, but neither the writes before it nor its part beyond them', () => {
    const { disk, open, read } = inMemory();
    const file = open('a');
    disk.write(file, 0, Buffer.alloc(8192, 'o'));
    disk.sync(file);
    disk.write(file, 0, Buffer.from('buffered'));
    disk.writeDirect(file, 4096, Buffer.alloc(8192, 'd'));
    expect(disk.cutPower(null).files).toMatchObject([{ bytes: 4104 }]);
    expect(String(read(file))).toBe('o'.repeat(4096) + 'd'.repeat(4096));
  });

  it('leaves a file as it was if its rewrite is not committed', () => {
    const { disk, open, read } = inMemory();
    const file = open('a');
    disk.write(file, 0, Buffer.alloc(4096, 'o'));
    disk.sync(file);
    disk.punchHole(file, 0, 4096);
    disk.truncate(file, 0);
    disk.write(file, 0, Buffer.from('new'));
    disk.close(file);
    disk.cutPower(null);
    expect(String(read(file))).toBe('o'.repeat(4096));
  });

  it('never loses a synced byte that was not written again, whatever else survives', async () => {
    const f = fc.constantFrom('write', 'writeDirect', 'truncate', 'punch', 'close', 'fsync', 'fdatasync', 'commit');
    const steps = fc.array(fc.record({ f, at: fc.nat(24), length: fc.integer({ min: 1, max: 12 }) }), {
      maxLength: 20,
      size: 'max',
    });
    const property = fc.property(steps, fc.nat(), (all, seed) => {
      const { disk, open, read } = inMemory();
      const file = open('a');
      let safe = new Map<number, number>();
      for (const [index, step] of all.entries()) {
        const at = step.at * 512;
        const end = (step.at + step.length) * 512;
        if (step.f === 'fsync' || step.f === 'fdatasync') {
          disk.sync(file, step.f === 'fdatasync');
          safe = new Map([...read(file).entries()].filter(([offset]) => offset % 512 === 0));
        } else if (step.f === 'commit') disk.sync(disk.root);
        else if (step.f === 'close') disk.close(file);
        else {
          if (step.f === 'truncate') disk.truncate(file, at);
          else if (step.f === 'punch') disk.punchHole(file, at, end);
          else disk[step.f](file, at, Buffer.alloc(end - at, index + 1));
          safe = new Map([...safe].filter(([offset]) => offset < at || (step.f !== 'truncate' && offset >= end)));
        }
      }
      disk.cutPower(seed % 4 === 0 ? null : seed);
      const left = read(file);
      expect([...safe].filter(([offset, byte]) => left[offset] !== byte)).toEqual([]);
      expect(disk.undoBytes).toBe(0);
      expect(safe.size === 0 || disk.root.entries.has('a')).toBe(true);
    });
    await fc.assert(property, { seed: 1, numRuns: 200 });
  });

  it('after failed syncs, loses only bytes that a page cache like that of Linux loses', async () => {
    const call = fc.constantFrom('write', 'write', 'direct', 'truncate', 'sync', 'fail');
    const calls = fc.array(fc.tuple(call, fc.nat(16_000), fc.integer({ min: 1, max: 6000 })), { size: 'medium' });
    const property = fc.property(calls, (all) => {
      const { disk, open, read } = inMemory();
      const file = open('a');
      let drive: Buffer = Buffer.alloc(0);
      const dirty = new Set<number>();
      for (const [index, [f, at, length]] of [...all, ['sync', 0, 0] as const].entries()) {
        if (f === 'truncate') {
          disk.truncate(file, at);
          drive = resized(drive, at);
        } else if (f === 'write' || f === 'direct') {
          disk[f === 'direct' ? 'writeDirect' : 'write'](file, at, Buffer.alloc(length, index + 1));
          for (let page = at - (at % 4096); page < at + length; page += 4096) dirty.add(page);
          if (f === 'direct') drive = written(drive, at, Buffer.alloc(length, index + 1));
        } else {
          disk[f === 'sync' ? 'sync' : 'failSync'](file);
          if (f === 'sync') for (const page of dirty) drive = written(drive, page, disk.read(file, page, 4096));
          dirty.clear();
        }
      }
      const cached = read(file);
      disk.cutPower(null);
      const left = read(file);
      expect(left).toHaveLength(cached.length);
      expect(cached.findIndex((byte, at) => byte === (drive[at] ?? 0) && byte !== left[at])).toBe(-1);
    });
    await fc.assert(property, { numRuns: 200 });
  });

  it.each([
    ['syncs again', 'o00'],
    ['appends to the last page', 'o0n'],
    ['writes all again', 'nnn'],
    ['restarts', 'nnn'],
    ['syncs through another descriptor', 'nnn'],
    ['has also grown the file', 'o00'],
    ['loses power at once', 'o'],
  ])('if a store %s after a failed sync of three pages, keeps "%s"', (step, expected) => {
    const { disk, open, read } = inMemory();
    const file = open('a');
    disk.write(file, 0, Buffer.alloc(4096, 'o'));
    disk.sync(file);
    disk.write(file, 0, Buffer.alloc(9000, 'n'));
    if (step === 'has also grown the file') disk.truncate(file, 10_000);
    disk.failSync(file);
    if (step === 'syncs through another descriptor') disk.sync(file, false, undefined, 7);
    if (step === 'appends to the last page') disk.write(file, 9000, Buffer.from('n'));
    if (step === 'writes all again') disk.write(file, 0, read(file));
    if (step === 'restarts') disk.forgetFailedSyncs();
    if (step !== 'loses power at once') disk.sync(file);
    disk.cutPower(null);
    const firstBytes = read(file).filter((_, at) => at % 4096 === 0);
    expect(String(firstBytes).replaceAll('\0', '0')).toBe(expected);
  });

  it('frees a deleted file once it is closed', () => {
    const { disk, files, open } = inMemory();
    const file = Object.assign(open('a'), { references: 1 });
    disk.write(file, 0, Buffer.from('x'));
    disk.remove(disk.root, 'a');
    disk.sync(disk.root);
    disk.runWriteback();
    expect(files.size).toBe(1);
    file.references = 0;
    disk.runWriteback();
    expect(files.size).toBe(0);
    expect(disk.undoBytes).toBe(0);
  });
});

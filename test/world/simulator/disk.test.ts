import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { draws } from '../../../runtime/draw.ts';
import { SECTOR_BYTES, SimulatedFiles } from '../../../world/simulator/disk.ts';
import { FAULT_FREE_DISK } from '../../../world/simulator/options.ts';

const bytes = (length: number, value: number) => new Uint8Array(length).fill(value);
const LOSE_ALL = { ...FAULT_FREE_DISK, keptSectorPpm: 0, tornSectorPpm: 0 };

describe("a simulated node's disk", () => {
  it('keeps all synced data in a crash, and only sector prefixes of unsynced data', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.record({ length: fc.integer({ min: 1, max: 1500 }), sync: fc.boolean() }), { maxLength: 12 }),
        fc.integer({ min: 0, max: 1000 }),
        (writes, seed) => {
          const files = new SimulatedFiles();
          const written: number[] = [];
          let synced = 0;
          for (const [at, { length, sync }] of writes.entries()) {
            files.append('log', bytes(length, at + 1));
            for (let i = 0; i < length; i++) written.push(at + 1);
            if (!sync) continue;
            files.beginSync('log');
            files.complete();
            synced = written.length;
          }
          files.crash('power-cut', FAULT_FREE_DISK, draws(seed, 'crash'));
          const left = files.read('log') ?? new Uint8Array(0);
          expect(left.length).toBeGreaterThanOrEqual(synced);
          expect(left.length).toBeLessThanOrEqual(written.length);
          expect([...left.subarray(0, synced)]).toEqual(written.slice(0, synced));
          for (let start = synced; start < left.length;) {
            const end = Math.min(left.length, (Math.floor(start / SECTOR_BYTES) + 1) * SECTOR_BYTES);
            let kept = start;
            while (kept < end && left[kept] === written[kept]) kept++;
            for (let i = kept; i < end; i++) expect(left[i]).toBe(0);
            start = end;
          }
        },
      ),
    );
  });

  it('can lose all that was not synced', () => {
    const files = new SimulatedFiles();
    files.append('log', bytes(100, 1));
    files.beginSync('log');
    files.complete();
    files.append('log', bytes(5000, 2));
    const damage = files.crash('power-cut', LOSE_ALL, draws(1, 'crash'));
    expect(files.read('log')).toEqual(bytes(100, 1));
    expect(damage).toMatchObject({ unsyncedBytes: 5000, keptBytes: 0 });
  });

  it('leaves torn sectors and holes, given enough crashes', () => {
    let torn = 0;
    let holes = 0;
    for (let seed = 0; seed < 50; seed++) {
      const files = new SimulatedFiles();
      files.append('log', bytes(3000, 7));
      const damage = files.crash('power-cut', FAULT_FREE_DISK, draws(seed, 'crash'));
      torn += damage.tornFiles;
      holes += damage.holes;
    }
    expect(torn).toBeGreaterThan(10);
    expect(holes).toBeGreaterThan(10);
  });

  it('may lose a new file entirely until its first sync, even if its sectors survived', () => {
    const kept = { ...FAULT_FREE_DISK, keptSectorPpm: 1_000_000, tornSectorPpm: 0 };
    const left = Array.from({ length: 50 }, (_, seed) => {
      const files = new SimulatedFiles();
      files.append('old', bytes(10, 1));
      files.beginSync('old');
      files.complete();
      files.append('old', bytes(10, 1));
      files.append('new', bytes(10, 1));
      files.crash('power-cut', kept, draws(seed, 'crash'));
      expect(files.totalBytes).toBe(files.list().length * 20 - (files.list().includes('new') ? 10 : 0));
      return files.list().join();
    });
    expect(new Set(left)).toEqual(new Set(['old', 'new,old']));
  });

  it('replaces a file atomically, even during a crash', () => {
    const outcomes = new Set<string>();
    for (let seed = 0; seed < 50; seed++) {
      const files = new SimulatedFiles();
      files.beginReplace('snapshot', bytes(2000, 1));
      files.complete();
      files.beginReplace('snapshot', bytes(3000, 2));
      files.crash('power-cut', FAULT_FREE_DISK, draws(seed, 'crash'));
      const left = files.read('snapshot') as Uint8Array;
      expect([2000, 3000]).toContain(left.length);
      expect(new Set(left).size).toBe(1);
      outcomes.add(String(left.length));
    }
    expect(outcomes.size).toBe(2);
  });

  it.each([
    { kind: 'kill', syncs: false, left: 700 },
    { kind: 'power-cut', syncs: false, left: 0 },
    { kind: 'power-cut', syncs: true, left: 700 },
  ] as const)('has $left bytes of what a kill left after a $kind, if syncs is $syncs', ({ kind, syncs, left }) => {
    const lengths = new Set<number>();
    for (let seed = 0; seed < 30; seed++) {
      const files = new SimulatedFiles();
      files.append('log', bytes(700, 1));
      files.crash('kill', { ...LOSE_ALL, keptSectorPpm: 1_000_000 }, draws(seed, 'first'));
      if (files.read('log') === null) continue;
      if (syncs) files.syncPageCache();
      files.append('log', bytes(10, 2));
      files.crash(kind, LOSE_ALL, draws(seed, 'second'));
      lengths.add(files.totalBytes);
    }
    expect([...lengths]).toEqual([left]);
  });

  it('may undo a removal in a crash, but not one that a later sync has made durable', () => {
    let undone = 0;
    for (let seed = 0; seed < 50; seed++) {
      const files = new SimulatedFiles();
      for (const name of ['a', 'b', 'c']) files.append(name, bytes(10, 1));
      for (const name of ['a', 'b', 'c']) {
        files.beginSync(name);
        files.complete();
      }
      files.remove('a');
      files.beginSync('b');
      files.complete();
      files.remove('c');
      expect(files.list()).toEqual(['b']);
      files.crash('power-cut', FAULT_FREE_DISK, draws(seed, 'crash'));
      expect(files.read('a')).toBeNull();
      if (files.read('c') !== null) undone++;
    }
    expect(undone).toBeGreaterThan(5);
    expect(undone).toBeLessThan(45);
  });
});

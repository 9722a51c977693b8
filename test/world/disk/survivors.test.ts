import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { TearSeed } from '../../../world/world.ts';
import { inMemory, resized, written } from './in-memory.ts';

const SEEDS = Array.from({ length: 200 }, (_, seed) => seed);
const offset = fc.oneof(fc.nat(12_000), fc.nat(1500), fc.constantFrom(0, 512, 4096, 8192));
const step = fc.record({
  f: fc.constantFrom('write', 'write', 'write', 'append', 'append', 'truncate', 'punch', 'create', 'sync'),
  at: offset,
  length: offset.map((length) => length || 1),
});

/** Makes the writes on a synced file, each with its own letter from "a", and cuts the power. */
function cutAfter(size: number, writes: readonly (readonly [at: number, length: number])[], seed: TearSeed) {
  const { disk, open, read } = inMemory();
  const file = open('f');
  disk.write(file, 0, Buffer.alloc(size, '.'));
  disk.sync(file);
  for (const [index, [at, length]] of writes.entries()) disk.write(file, at, Buffer.alloc(length, 97 + index));
  const [lost] = disk.cutPower(seed).files;
  const left = read(file);
  return {
    lost,
    sectors: Array.from({ length: left.length / 512 }, (_, at) => left.toString('latin1', at * 512, at * 512 + 1)).join(
      '',
    ),
  };
}

describe('a power cut with a seed', () => {
  it('leaves the size and each sector as at some moment, within the order that ext4 keeps', async () => {
    const property = fc.property(
      offset,
      fc.array(step, { maxLength: 12, size: 'max' }),
      fc.nat(),
      (size, steps, seed) => {
        const { disk, open, read } = inMemory();
        const file = open('f');
        disk.write(file, 0, Buffer.alloc(size + 1, 255));
        disk.syncAll();
        // The naive twin copies the file after each sector of each write, and counts the names beside it.
        let states = [{ bytes: read(file) as Buffer, names: 1, appended: -1 }];
        for (const [index, { f, length, ...step }] of steps.entries()) {
          const before = read(file);
          const at = f === 'append' ? before.length : step.at;
          const note = (bytes: Buffer, appended = -1) =>
            states.push({ bytes, appended, names: disk.root.entries.size });
          if (f === 'write' || f === 'append') {
            const bytes = Buffer.alloc(length, index + 1);
            disk.write(file, at, bytes);
            for (let end = 512 - (at % 512); end < length + 512; end += 512) {
              const after = written(before, at, bytes.subarray(0, end));
              note(after, after.length > before.length ? at + end - 512 : -1);
            }
            continue;
          }
          if (f === 'create') open(`other${index}`);
          else {
            // A committed truncation or hole may overtake unsynced writes; model.test.ts has that.
            disk.syncAll();
            states = [];
            note(before);
            if (f === 'truncate') disk.truncate(file, at);
            else if (f === 'punch') disk.punchHole(file, at, at + length);
          }
          note(read(file));
        }
        disk.cutPower(seed);
        const left = read(file);
        const commit = states.findIndex(
          ({ bytes, names }) => bytes.length === left.length && names <= disk.root.entries.size,
        );
        expect(commit).toBeGreaterThanOrEqual(0);
        for (let at = 0; at < left.length; at += 512) {
          const sector = left.subarray(at, at + 512);
          const earliest = Math.max(
            0,
            states.slice(0, commit + 1).findLastIndex(({ appended }) => appended === at),
          );
          const versions = states.slice(earliest).map(({ bytes }) => resized(bytes.subarray(at), sector.length));
          expect(
            versions.some((version) => version.equals(sector)),
            `the sector at ${at}`,
          ).toBe(true);
        }
      },
    );
    await fc.assert(property, { seed: 1, numRuns: 500 });
  });

  it.each([
    ['the header without its page', /^b+\.+$/, true],
    ['the header with a torn page', /^b+a+\.{2,}$/, true],
    ['all but one sector', /^b+a+\.a+$/, true],
    ['a prefix', /^\.+a+\.*$/, undefined],
    ['everything', /^b+a+$/, undefined],
  ])('often keeps %s, even of large writes', (_, pattern, reordered) => {
    const cuts = SEEDS.map((seed) =>
      cutAfter(
        65_536,
        [
          [32_768, 32_768],
          [0, 32_768],
        ],
        seed,
      ),
    );
    const matching = cuts.filter(({ sectors }) => pattern.test(sectors));
    expect(matching.length).toBeGreaterThan(SEEDS.length / 15);
    for (const { lost, sectors } of matching) {
      expect(lost?.reordered).toBe(reordered);
      expect(lost?.bytes ?? 0).toBe(512 * sectors.replace(/\w/g, '').length);
    }
  });

  it('keeps appends in order, and a header with or without them', () => {
    const outcomes = SEEDS.map(
      (seed) =>
        cutAfter(
          512,
          [
            [512, 1024],
            [0, 512],
          ],
          seed,
        ).sectors,
    );
    expect(new Set(outcomes)).toEqual(new Set(['.', '.a', '.aa', 'b', 'ba', 'baa']));
  });

  it('keeps preallocated blocks in any order, but leaves no gap within one', () => {
    const outcomes = SEEDS.map((seed) => {
      const { disk, open, read } = inMemory();
      disk.reserve(open('f'), 0, 8192);
      disk.truncate(open('f'), 8192);
      disk.syncAll();
      disk.write(open('f'), 0, Buffer.alloc(8192, 1));
      disk.cutPower(seed);
      return read(open('f')).indexOf(Buffer.of(0, 1));
    });
    expect(new Set(outcomes)).toEqual(new Set([-1, 4095]));
  });

  it('never keeps a replacing rename without its data', () => {
    const outcomes = SEEDS.map((seed) => {
      const { disk, open, read } = inMemory();
      disk.sync(open('f'));
      disk.write(open('new'), 0, Buffer.alloc(9000, 'n'));
      disk.rename(disk.root, 'new', disk.root, 'f');
      disk.cutPower(seed);
      return String(read(open('f')));
    });
    expect(new Set(outcomes)).toEqual(new Set(['', 'n'.repeat(9000)]));
  });
});

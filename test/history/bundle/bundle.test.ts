import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { isBundle, packBundle, readBundle, writeBundle } from '../../../history/bundle/bundle.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { runTrial } from '../../../trial/run.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { writeReport } from '../../../trial/trial-report.ts';
import { newTrial } from '../sample.ts';
import { scratchDirectory } from '../scratch.ts';

describe('a bundle', () => {
  it('keeps the number that tells its trial from another of the same minute', () => {
    const here = openResultsDatabase(scratchDirectory(), 'write');
    const there = openResultsDatabase(scratchDirectory(), 'write');
    const trial = newTrial();
    const first = here.createTrial(trial);
    const second = here.createTrial(trial);
    here.saveVerdict(second, 'pass', {});
    expect(readBundle({ name: 'bundle', bytes: packBundle(here, second) }, there)).toBe(`${first}-2`);
    expect(there.createTrial(trial, '..')).toBe(first);
    here.close();
    there.close();
  });

  it.each([
    [2 ** 30 + 1, 'big unpacks to more than 1 GiB'],
    [100, 'it holds more data than it states'],
  ])('is not unpacked beyond the limit or the size that it states, here %i bytes', (statedBytes, message) => {
    using database = openResultsDatabase(scratchDirectory(), 'write');
    const packed = gzipSync(Buffer.alloc(2 ** 20));
    packed.writeUInt32LE(statedBytes, packed.length - 4);
    const header = `ordeal-bundle 1 sha256 ${createHash('sha256').update(packed).digest('hex')}\n`;
    const bytes = Buffer.concat([Buffer.from(header), packed]);
    expect(() => readBundle({ name: 'big', bytes }, database)).toThrow(message);
  });

  it('copies a complete trial to another store only once, and detects every kind of damage', async () => {
    const here = openResultsDatabase(scratchDirectory(), 'write');
    const there = openResultsDatabase(scratchDirectory(), 'write');
    const file = join(here.directory, 'trial.ordeal');
    const spec = parseSpec({ seed: 5, world: 'simulator', timeMs: 1500, faults: ['partition', 'kill'] });
    const { id } = await runTrial(spec, { store: here });
    writeReport(here, id);
    const bytes = writeBundle(here, id, file);
    expect(isBundle(file)).toBe(true);
    const copy = readBundle(file, there);
    expect(readBundle(file, there)).toBe(copy);
    expect(there.listTrials()).toHaveLength(1);
    expect(there.getTrial(copy)).toEqual({ ...here.getTrial(id), id: copy, reportPath: null });
    expect([...there.readOperations(copy)]).toEqual([...here.readOperations(id)]);
    expect(there.readFaults(copy)).toEqual(here.readFaults(id));
    expect(there.readNodeEvents(copy)).toEqual(here.readNodeEvents(id));
    expect(there.readMessages(copy)).toEqual(here.readMessages(id));
    expect(there.readLogLines(copy)).toEqual(here.readLogLines(id));

    const whole = readFileSync(file);
    expect(whole.length).toBe(bytes);
    for (const damaged of [
      whole.subarray(0, whole.length - 1),
      whole.subarray(0, 40),
      flipAt(whole, 30),
      flipAt(whole, 900),
    ]) {
      writeFileSync(file, damaged);
      expect(() => readBundle(file, there)).toThrow(/damaged or truncated/);
    }
    writeFileSync(file, 'something else');
    expect(isBundle(file)).toBe(false);
    expect(() => readBundle(file, there)).toThrow(/is not an Ordeal bundle/);
    // A missing folder is created, as for any other output, but an existing folder cannot be overwritten with a file.
    const far = join(there.directory, 'new', 'folder', 'trial.ordeal');
    writeBundle(here, id, far);
    expect(readBundle(far, there)).toBe(copy);
    mkdirSync(join(there.directory, 'taken', 'folder'), { recursive: true });
    expect(() => writeBundle(here, id, join(there.directory, 'taken', 'folder'))).toThrow(
      expect.objectContaining({ code: 'place', message: expect.stringContaining('choose another path') }),
    );
    expect(readdirSync(join(there.directory, 'taken'))).toEqual(['folder']);
    here.close();
    there.close();
  });
});

function flipAt(bytes: Buffer, at: number): Buffer {
  const copy = Buffer.from(bytes);
  copy[at] = (copy[at] ?? 0) ^ 1;
  return copy;
}

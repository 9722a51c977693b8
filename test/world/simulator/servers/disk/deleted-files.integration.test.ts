import { describe, expect, it } from 'vitest';
import { below, draws, pick } from '../../../../../runtime/draw.ts';
import { lacks, lacksPtrace } from '../../../../needs.ts';
import { seriesLength } from '../../../../series-length.ts';
import { createMachine, type Machine } from './machine.ts';

const SEQUENCES = seriesLength({ suite: 20, nightly: 200 });

/** Random writes to the descriptor `f`, without holes. At some point, the file `doomed` loses its name. */
function drawCalls(seed: number): string {
  const draw = draws(seed, 'calls');
  const calls = Array.from({ length: below(draw(0), 4) }, (_, index): string => {
    const bytes = `b'n' * ${1 + below(draw(1, index), 4000)}`;
    const overwrite = `pwrite(f, ${bytes}, ${below(draw(2, index), 5000)})`;
    return pick(draw(3, index), [overwrite, overwrite, `write(f, ${bytes})`]);
  });
  calls.splice(below(draw(4), calls.length + 1), 0, pick(draw(5), ["unlink('doomed')", "rename('spare', 'doomed')"]));
  return calls.join('; ');
}

/** A new name survives the cut only if the sync of `file` has committed the journal. */
function commitsJournal(machine: Machine, file: 'doomed' | 'kept', calls: string): boolean {
  machine.run('for name in listdir(): unlink(name)');
  machine.run(`opened('doomed'); opened('spare'); f = opened('${file}'); write(f, b'o' * 9000); sync()`);
  expect(machine.run(`${calls}; opened('new'); fdatasync(f)`)).toBe('ok');
  machine.cut();
  return machine.read('new') !== null;
}

describe.skipIf(lacks('python3') || (await lacksPtrace()))('after random writes', () => {
  it('the fdatasync of a deleted file commits the journal exactly if that of a named file does', async () => {
    const machine = await createMachine();
    const results = new Set<boolean>();
    for (let seed = 0; seed < SEQUENCES; seed++) {
      const calls = drawCalls(seed);
      const expected = commitsJournal(machine, 'kept', calls);
      expect(commitsJournal(machine, 'doomed', calls), calls).toBe(expected);
      results.add(expected);
    }
    expect(results).toEqual(new Set([false, true]));
  });
});

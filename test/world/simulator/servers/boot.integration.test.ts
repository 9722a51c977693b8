import { readFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { SECOND } from '../../../../history/time-units.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { simulatedShells } from './shell-nodes.ts';

interface SeenBoot {
  readonly id: string;
  readonly startedAtMs: number;
  readonly waited: number;
  readonly uptime: number;
  readonly otherUptimes: { readonly [source: string]: number };
}

const PROGRAM = readFileSync(new URL('boot.py', import.meta.url), 'utf8');
const SCRIPT = `python3 <<'END'\n${PROGRAM}END\necho ready; sleep 9999`;

/** Starts two nodes at once. Much later, it restarts the first after a kill, and then after a power cut. */
async function observeBoots() {
  const { world, seen, act } = await simulatedShells({ n1: [SCRIPT], n2: [SCRIPT] }, { equipment: ['mount'] });
  onTestFinished(() => world.stop());
  const start = async (node: string): Promise<SeenBoot> => {
    await act((done) => world.crashes.restart(node, done));
    return JSON.parse(seen.lines.filter((line) => line.node === node).at(-2)?.text ?? '');
  };
  world.crashes.restart('n2', () => {});
  const first = await start('n1');
  await act<void>((done) => world.clock.after(1000 * SECOND, done));
  const neighbour = await start('n2');
  await act((done) => world.crashes.kill('n1', done));
  const afterKill = await start('n1');
  await act((done) => world.power.cut('n1', null, done));
  return { first, neighbour, afterKill, afterCut: await start('n1') };
}

describe.skipIf((await lacksPtrace()) || lacks('python3'))("a simulated machine's boot", () => {
  it('is its own, outlasts a kill but not a power cut, and is the same from every source', async () => {
    const boots = await observeBoots();
    const { first, neighbour, afterKill, afterCut } = boots;
    expect(new Set([first.id, neighbour.id, afterCut.id]).size).toBe(3);
    expect(neighbour.startedAtMs).not.toBe(first.startedAtMs);
    expect(neighbour.uptime).not.toBeCloseTo(first.uptime, 0);
    expect(afterKill.id).toBe(first.id);
    expect(afterKill.uptime).toBeCloseTo(first.uptime + 1000, 0);
    expect(afterCut.uptime).toBeLessThan(first.uptime);
    for (const { id, waited, uptime, otherUptimes } of Object.values(boots)) {
      expect(id).toMatch(/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}\n$/);
      expect(waited).toBeCloseTo(0.1);
      expect(Object.entries(otherUptimes).filter(([, seconds]) => Math.abs(seconds - uptime) > 1.1)).toEqual([]);
    }
  });
});

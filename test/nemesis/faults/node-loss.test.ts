import { beforeAll, describe, expect, it } from 'vitest';
import type { Json } from '../../../history/operation.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { FAULTS } from '../../../nemesis/registry.ts';
import { type SimulatedTrial, simulateTrial } from '../../../trial/simulate.ts';
import { requireSupportedFaults } from '../../../trial/spec/possible-faults.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import type { Capability } from '../../../world/capabilities.ts';
import { seriesLength } from '../../series-length.ts';

const SEEDS = seriesLength({ suite: 4, nightly: 12 });

/** A short trial with node losses and concurrent membership changes. */
function trialWith(seed: number, change: { readonly [field: string]: Json } = {}): Promise<SimulatedTrial> {
  return simulateTrial(
    parseSpec({
      seed,
      world: 'simulator',
      faults: ['wipe', 'flip', 'membership', 'partition'],
      timeMs: 6_000,
      ratePerSecond: 60,
      spares: 2,
      ...change,
    }),
  );
}

interface LossEffect {
  readonly atBegin: { readonly harmed: Json; readonly refused: boolean };
  readonly whileItLasted: { readonly replaced: boolean; readonly by?: string | null };
}

const lostNodes = ({ recording }: SimulatedTrial): FaultRecord[] =>
  recording.faults.filter(({ kind, targets }) => ['wipe', 'flip'].includes(kind) && targets.length > 0);
const effectOf = (fault: FaultRecord): LossEffect => fault.raw.effect as unknown as LossEffect;

describe('a node whose disk is wiped or has a bit flipped', () => {
  const trials = new Map<number, SimulatedTrial>();
  beforeAll(async () => {
    for (let seed = 1; seed <= SEEDS; seed++) trials.set(seed, await trialWith(seed));
    return () => trials.clear();
  });

  it('refuses to start, is replaced by a new node and stops voting, while the cluster stays correct', () => {
    let passed = 0;
    let refused = 0;
    let replaced = 0;
    for (const [seed, simulated] of trials) {
      const { verdict, recording } = simulated;
      if (verdict.outcome === 'pass') passed++;
      else {
        expect(seed).toEqual(seed);
        expect(verdict.outcome).toBe('vacuous');
        expect(verdict.reasons[0]).toEqual(expect.stringMatching(/^the fault /));
      }
      for (const fault of lostNodes(simulated)) {
        const { atBegin, whileItLasted } = effectOf(fault);
        if (!atBegin.refused) continue;
        refused++;
        if (whileItLasted.replaced) replaced++;
        const [node] = fault.targets;
        const later = recording.nodeEvents.filter(({ at, node: of }) => of === node && at > fault.startedAt);
        const statuses = later.filter(({ kind, at }) => kind === 'status' && at > (fault.endedAt ?? 0));
        expect({ seed, statuses }).toEqual({ seed, statuses: [] });
      }
    }
    expect(passed).toBeGreaterThan(SEEDS / 4);
    expect(refused).toBeGreaterThan(SEEDS);
    expect(replaced).toBeGreaterThan((2 * SEEDS) / 3);
  });

  it('is never lost at the same time as another', () => {
    for (const [seed, simulated] of trials) {
      const happened = lostNodes(simulated).sort((a, b) => a.startedAt - b.startedAt);
      happened.forEach((fault, at) => {
        const next = happened[at + 1];
        if (next !== undefined) {
          expect(seed).toEqual(seed);
          expect(next.startedAt >= (fault.endedAt ?? 0)).toBe(true);
        }
      });
    }
  });

  it('comes back and breaks the cluster when the planted bug lets it', async () => {
    const simulated = await trialWith(1, { bugs: ['wiped-disk-same-id'], faults: ['wipe'] });
    const [first] = lostNodes(simulated);
    expect(effectOf(first as FaultRecord).atBegin.refused).toBe(false);
  });

  it('leaves evidence: the byte before and after, or the deleted files', () => {
    const faults = lostNodes(trials.get(2) as SimulatedTrial);
    expect(faults).not.toEqual([]);
    for (const fault of faults) {
      const { harmed } = effectOf(fault).atBegin;
      if (fault.kind === 'wipe') expect(harmed).toMatchObject({ wiped: true });
      else {
        const { before, after, bit } = harmed as { before: number; after: number; bit: number };
        expect(before ^ after).toBe(1 << bit);
      }
    }
  });
});

describe('a fault that loses nodes', () => {
  it('adds a spare node by default, and reports when one is required', () => {
    expect(parseSpec({ seed: 1, faults: ['wipe'] }).spares).toBe(1);
    expect(parseSpec({ seed: 1, faults: ['kill'] }).spares).toBe(0);
    expect(parseSpec({ seed: 1, faults: ['flip'], spares: 0 }).spares).toBe(0);
    expect(() => parseSpec({ seed: 1, faults: ['flip'], nodes: 3, spares: 0 })).toThrow(/"flip".*--spares 1/);
  });

  it('is rejected by name in a world that does not support it', () => {
    const all = new Set([...FAULTS.values()].flatMap(({ needs }) => needs));
    for (const [fault, need] of [
      ['wipe', 'wipe'],
      ['flip', 'flip'],
      ['wipe', 'membership'],
    ] as const) {
      const able = new Set<Capability>([...all].filter((capability) => capability !== need));
      const spec = parseSpec({ seed: 1, faults: [fault] });
      expect(() => requireSupportedFaults(spec, able)).toThrow(`the fault "${fault}" needs ${need}`);
      expect(() => requireSupportedFaults(spec, all)).not.toThrow();
    }
  });
});

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { exitCodeOf, worstOf } from '../../../history/outcome.ts';
import { InputError } from '../../../trial/input-error.ts';
import { requireSupportedFaults } from '../../../trial/spec/possible-faults.ts';
import { nodeNames, parseSpec } from '../../../trial/spec/spec.ts';

describe('a spec', () => {
  it('needs only a seed, and gets defaults for the rest', () => {
    const spec = parseSpec({ seed: 5 });
    expect(spec.nodes).toBe(5);
    expect(spec.schedule.length).toBeGreaterThan(0);
    expect(parseSpec(JSON.parse(JSON.stringify(spec)))).toEqual(spec);
  });

  it('generates the same schedule for the same seed and a different one for another seed', async () => {
    await fc.assert(
      fc.property(fc.nat(), (seed) => {
        expect(parseSpec({ seed }).schedule).toEqual(parseSpec({ seed }).schedule);
        expect(parseSpec({ seed }).schedule).not.toEqual(parseSpec({ seed: seed + 1 }).schedule);
      }),
      { numRuns: 20 },
    );
  });

  it.each([
    [{ seed: 1, faults: ['partion'] }, /faults: unknown fault "partion" \(did you mean "partition"\?\)/],
    [{ seed: 1, workload: 'registre' }, /did you mean "register"/],
    [{ seed: 1, bugs: ['leader-local-reed'] }, /leader-local-read/],
    [
      { seed: 1, system: 'etcd', workload: 'bank' },
      /"bank" needs transfer, which the client of the system "etcd" lacks/,
    ],
    [{ seed: 1, system: 'etcd', options: { read: 'x' } }, /unknown name "read"; available: reads/],
    [{ seed: 1, system: 'etcd', options: { reads: 'x' } }, /reads: unknown value; available: \w+, serializable/],
    [{ seed: -1 }, /seed/],
    [{ seed: 1, nodes: 0 }, /nodes/],
    [{ seed: 1, tiem: 4 }, /tiem/],
    [{}, /seed/],
    [{ seed: 1, schedule: [{ kind: 'flood', at: 0, durationNs: 1, asked: null }] }, /unknown fault "flood"/],
  ])('names what is wrong in %j', (input, message) => {
    expect(() => parseSpec(input)).toThrow(InputError);
    expect(() => parseSpec(input)).toThrow(message);
  });

  it('keeps the clocks within the drift that lease reads assume, and refuses a schedule that does not', () => {
    const lease = { seed: 3, reads: 'lease', faults: ['clock'], maxClockDriftPpm: 20_000, timeMs: 60_000 };
    const asked = parseSpec(lease).schedule.map((planned) => planned.asked as { offsetNs: number; ratePpm: number });
    expect(asked.length).toBeGreaterThan(3);
    for (const { offsetNs, ratePpm } of asked) {
      expect(offsetNs).toBe(0);
      expect(Math.abs(ratePpm)).toBeLessThanOrEqual(20_000);
    }
    const { schedule } = parseSpec({ ...lease, reads: 'read-index' });
    expect(() => parseSpec({ ...lease, schedule })).toThrow(/maxClockDriftPpm/);
  });

  it('rejects by name a fault that its world does not support', () => {
    const spec = parseSpec({ seed: 1, faults: ['clock'] });
    expect(() => requireSupportedFaults(spec, new Set(['links', 'kill']))).toThrow(/"clock" needs clock/);
    expect(() => requireSupportedFaults(spec, new Set(['clock']))).not.toThrow();
  });

  it('names nodes from n1', () => {
    expect(nodeNames(3)).toEqual(['n1', 'n2', 'n3']);
  });
});

describe('outcomes', () => {
  it('have the documented exit codes', () => {
    expect((['pass', 'violation', 'unknown', 'vacuous', 'broken'] as const).map(exitCodeOf)).toEqual([0, 1, 2, 3, 4]);
  });

  it('combine to the worst one, and an empty list is never a pass', () => {
    expect(worstOf(['pass', 'vacuous', 'unknown', 'broken', 'violation'])).toBe('violation');
    expect(worstOf(['unknown', 'broken'])).toBe('broken');
    expect(worstOf(['vacuous', 'unknown'])).toBe('unknown');
    expect(worstOf(['pass', 'vacuous'])).toBe('vacuous');
    expect(worstOf([])).toBe('vacuous');
  });
});

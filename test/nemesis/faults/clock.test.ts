import { describe, expect, it } from 'vitest';
import type { ActiveFault, NemesisContext } from '../../../nemesis/fault.ts';
import { clock } from '../../../nemesis/faults/clock.ts';
import { buildFaultFreeOptions, createStubWorld, SECOND } from '../../world/simulator/stub-replica.ts';

/** How far n1's clock jumps when a ten-second clock fault is healed, and how far ahead it is by then. */
function healed(offsetNs: number, ratePpm: number): { readonly jumpNs: number; readonly aheadNs: number } {
  const { world, replica } = createStubWorld(buildFaultFreeOptions(2, 10));
  world.run(SECOND);
  const asked = { target: 'one', order: ['n1', 'n2'], offsetNs, ratePpm };
  let fault: ActiveFault | null = null;
  const operator = { status: () => null };
  clock.begin({ world, operator } as unknown as NemesisContext, asked, (begun) => {
    fault = begun;
  });
  world.run(11 * SECOND);
  const before = replica('n1').host.now();
  (fault as ActiveFault | null)?.heal(() => {});
  const jumpNs = replica('n1').host.now() - before;
  world.run(12 * SECOND);
  expect(replica('n1').host.now() - before - jumpNs).toBe(SECOND);
  return { jumpNs, aheadNs: before - 11 * SECOND };
}

describe('a clock fault that is healed', () => {
  it('undoes a jump, but keeps accumulated drift, as leases require', () => {
    expect(healed(0, 100_000)).toEqual({ jumpNs: 0, aheadNs: SECOND });
    expect(healed(0, -100_000)).toEqual({ jumpNs: 0, aheadNs: -SECOND });
    expect(healed(5 * SECOND, 0)).toEqual({ jumpNs: -5 * SECOND, aheadNs: 5 * SECOND });
  });
});

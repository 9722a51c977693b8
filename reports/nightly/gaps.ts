/** What a night has not put to the test. */

import type { Night } from '../../history/store/night-records.ts';
import { describeGaps, inBoth, type SharedGaps } from '../shared-gaps.ts';
import { systemOfItem, systemsOf } from './systems.ts';

/** The gaps that all passes of a system have in common. */
export function gapsOfNight(night: Night): string[] {
  const systems = systemsOf(night);
  return systems.flatMap((system) => {
    const passes = night.items.filter((item) => item.outcome === 'pass' && systemOfItem(night, item) === system);
    const [first = {}, ...others]: SharedGaps[] = passes.filter(({ gaps }) => gaps !== undefined);
    const common = describeGaps(others.reduce(inBoth, first));
    return common.map((gap) => (systems.length === 1 ? gap : `${system}: ${gap}`));
  });
}

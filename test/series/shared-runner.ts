/** One runner for a test file. */

import { afterAll } from 'vitest';
import { type Hunt, type HuntLimits, localHunters, runHunt } from '../../series/hunt/hunt.ts';
import { Runner } from '../../series/runner.ts';
import type { Tally } from '../../series/tally.ts';

export function sharedRunner() {
  const runner = new Runner({ max: 2 });
  afterAll(() => runner.close());
  const hunted = (hunt: Hunt, limits: Omit<HuntLimits, 'from'>): Promise<Tally> =>
    runHunt(hunt, localHunters(hunt, runner), { from: 1, ...limits });
  return { runner, hunted };
}

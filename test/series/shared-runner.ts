/** One runner for a test file. Each further thread costs seconds, because it compiles the simulator anew. */

import { afterAll } from 'vitest';
import { runHunt } from '../../series/hunt/driver.ts';
import { listRequestedNames } from '../../series/hunt/hunt.ts';
import { HuntTally } from '../../series/hunt/hunt-tally.ts';
import { createHostedHunt } from '../../series/hunt/planning/hosted.ts';
import { createLocalExecutor } from '../../series/hunt/seed-executor.ts';
import type { HuntLimits } from '../../series/hunt/seeds.ts';
import { Runner } from '../../series/runner.ts';
import type { HostedOptions } from './hunt/specs.ts';

export function sharedRunner(threads = 1) {
  const runner = new Runner({ max: threads });
  afterAll(() => runner.close());
  async function huntHosted(options: HostedOptions, limits: Omit<HuntLimits, 'from' | 'tally'>): Promise<HuntTally> {
    const main = createHostedHunt(options.target ?? {}, options.bugs, options.timeMs);
    const tally = new HuntTally({ requested: listRequestedNames(main.target) });
    await runHunt({ main }, { from: 1, ...limits, tally, createExecutor: () => createLocalExecutor(main, runner) });
    return tally;
  }
  return { runner, huntHosted };
}

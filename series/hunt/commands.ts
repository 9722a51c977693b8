/** The commands that try seeds of a hunt again. */

import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { formatFlags } from '../../trial/spec/fields.ts';
import type { TrialSummary } from '../summary.ts';
import type { Hunt } from './hunt.ts';
import { aged } from './scenarios/aged.ts';
import { countSeedsToLearnFrom } from './search/learned.ts';

/** The command that tries these seeds again. */
export function formatHuntCommand(hunt: Hunt, from: number, seeds: number, ...extraArgs: readonly string[]): string {
  const { target, world, bugs } = hunt;
  const { timeMs, startMs, recoveryMs } = hunt.plan;
  const times = { timeMs: timeMs ?? undefined, startMs, recoveryMs };
  const flags = formatFlags({ system: DEFAULT_SYSTEM, ...target, world, ...times, bugs: [...bugs] });
  const named = hunt.scenario === undefined ? [] : ['--scenario', hunt.scenario];
  return ordealCommand('hunt', ...flags, ...named, '--seed', from, '--seeds', seeds, ...extraArgs);
}

/** The command that tries one seed again. A seed of simulated servers needs those before it, from which it learned. */
export function formatSeedRerun(
  hunt: Hunt,
  { serverSeeds }: { readonly serverSeeds: readonly number[] },
  { seed, scenario }: Pick<TrialSummary, 'seed' | 'scenario'>,
  ...extraArgs: readonly string[]
): string {
  if (scenario === aged.name) return formatHuntCommand({ ...hunt, scenario }, seed, 1, ...extraArgs);
  const position = hunt.kind === 'servers' ? serverSeeds.indexOf(seed) : 0;
  if (countSeedsToLearnFrom(position) === 0) return formatHuntCommand(hunt, seed, 1, ...extraArgs);
  const needed = serverSeeds.slice(0, position + 1).sort((a, b) => a - b);
  const [from = seed] = needed;
  return formatHuntCommand(hunt, from, (needed.at(-1) ?? seed) - from + 1, '--keep-going', ...extraArgs);
}

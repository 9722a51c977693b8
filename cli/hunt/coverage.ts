/** The details of what a hunt covered: why faults and workloads were left out, and the pairs of faults. */

import { pluralize } from '../../runtime/text.ts';
import { listUnreachedStates } from '../../series/hunt/gaps.ts';
import type { Hunt } from '../../series/hunt/hunt.ts';
import type { HuntTally } from '../../series/hunt/hunt-tally.ts';
import { describeLeftOut, findOmissions } from '../../series/hunt/untested.ts';
import { labelRows, type Row } from '../output/result.ts';

const VACUOUS_CAUSES_MAX = 3;

const listNames = (heading: string, names: readonly string[]): string | false =>
  names.length > 0 && `${heading}: ${names.join(', ')}`;

export function explainHuntGaps(hunt: Hunt, tally: HuntTally): Row[] {
  return [
    ...listVacuousCauses(tally),
    ...labelRows('why', describeLeftOut(findOmissions(hunt, tally).leftOut)),
    ['load', tally.overloaded > 0 && `the machine was overloaded during ${pluralize(tally.overloaded, 'trial')}`],
    ['states', listNames('not reached', listUnreachedStates(hunt, tally))],
  ];
}

export function listScenarioRows({ scenarios }: HuntTally): Row[] {
  const totalMs = [...scenarios.values()].reduce((sum, { ms }) => sum + ms, 0);
  const rows = [...scenarios]
    .sort(([, a], [, b]) => b.ms - a.ms)
    .map(
      ([name, { seeds, ms }]) =>
        `${name}: ${pluralize(seeds, 'seed')}, ${Math.round((100 * ms) / totalMs)}% of the time`,
    );
  return labelRows('tried', rows);
}

export function listPairRows({ pairs }: HuntTally): Row[] {
  return labelRows('pairs', [...pairs].map(([name, seeds]) => `${name}: ${pluralize(seeds, 'seed')}`).sort());
}

/** The most frequent cause comes first. */
export function listVacuousCauses({ vacuous }: HuntTally): Row[] {
  return [...vacuous.values()]
    .sort((a, b) => b.trials - a.trials)
    .slice(0, VACUOUS_CAUSES_MAX)
    .map(({ text, trials }) => ['vacuous', `${pluralize(trials, 'seed')}${trials > 1 ? ', such as' : ''}: ${text}`]);
}

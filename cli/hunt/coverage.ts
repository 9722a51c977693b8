/** Says what a hunt covered: one line of gaps, and among the details their reasons and the pairs of faults. */

import { faultTraits } from '../../nemesis/lookup.ts';
import { pluralize } from '../../runtime/text.ts';
import type { Hunt } from '../../series/hunt/hunt.ts';
import { describeLeftOut, findOmissions, listUntestedScenarios, UNNAMED_FAULT } from '../../series/hunt/untested.ts';
import type { HuntParts } from '../../series/hunt/worlds.ts';
import type { Tally } from '../../series/tally.ts';
import { selfTestOf } from '../../trial/spec/choices.ts';
import { labelRows, type Row } from '../output/result.ts';

const VACUOUS_CAUSES_MAX = 3;

const listNames = (heading: string, names: readonly string[]): string | false =>
  names.length > 0 && `${heading}: ${names.join(', ')}`;

export function listHuntGaps(parts: HuntParts, tally: Tally): string[] {
  const hunt = parts.main;
  const { untested, untestedMethods, leftOut, gaps } = findOmissions(hunt, tally);
  const inFailures = new Set(
    [...tally.finds.keys()].flatMap(({ tested, methods }) => [...tested, ...(methods?.succeeded ?? [])]),
  );
  const isInNoFailure = (name: string): boolean => !inFailures.has(name);
  const scenarios = listUntestedScenarios(parts, tally);
  // The scenario "power cut" stands for the fault "power".
  const lacksScenario = (name: string): boolean => !scenarios.includes(faultTraits(name).words?.noun ?? '');
  const { outcomes, stopped, overloaded } = tally;
  const unreached = listUnreachedStates(hunt, tally).length;
  const leftOutNames = Object.entries(leftOut).map(([name, why]) =>
    why === UNNAMED_FAULT ? 'faults not in --faults' : name,
  );
  return [
    listNames('untested', [...scenarios, ...untested.filter(isInNoFailure).filter(lacksScenario)]),
    listNames('untested client methods', untestedMethods.filter(isInNoFailure)),
    listNames('left out', [...new Set(leftOutNames)]),
    ...gaps,
    unreached > 0 && `${pluralize(unreached, 'rare state')} not reached`,
    outcomes.vacuous > 0 && pluralize(outcomes.vacuous, 'vacuous seed'),
    stopped.length > 0 && `${pluralize(stopped.length, 'seed')} did not end within the budget`,
    overloaded > 0 && `the machine was overloaded during ${pluralize(overloaded, 'trial')}`,
  ].filter((gap) => gap !== false);
}

export function explainHuntGaps(hunt: Hunt, tally: Tally): Row[] {
  return [
    ...listVacuousCauses(tally),
    ...labelRows('why', describeLeftOut(findOmissions(hunt, tally).leftOut)),
    ['states', listNames('not reached', listUnreachedStates(hunt, tally))],
  ];
}

export function listPairRows({ pairs }: Tally): Row[] {
  return labelRows('pairs', [...pairs].map(([name, seeds]) => `${name}: ${pluralize(seeds, 'seed')}`).sort());
}

/** The most frequent cause comes first. */
export function listVacuousCauses({ vacuous }: Tally): Row[] {
  return [...vacuous.values()]
    .sort((a, b) => b.trials - a.trials)
    .slice(0, VACUOUS_CAUSES_MAX)
    .map(({ text, trials }) => ['vacuous', `${pluralize(trials, 'seed')}${trials > 1 ? ', such as' : ''}: ${text}`]);
}

function listUnreachedStates(hunt: Hunt, { marks }: Tally): string[] {
  const rareStates = hunt.kind === 'hosted' ? (selfTestOf(hunt.target.system).marks ?? []) : [];
  return rareStates.filter((name) => !marks.has(name));
}

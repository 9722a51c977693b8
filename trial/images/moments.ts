/** Which trials have images, and the keys under which a cache finds them again. */

import { hash } from 'node:crypto';
import { compactsLogs, crashesNodes } from '../../nemesis/lookup.ts';
import { crashesClients, findEarlyPoint } from '../../nemesis/scheduling/moments.ts';
import { isRoundStep } from '../../nemesis/scheduling/schedule.ts';
import type { Moment } from '../../world/world.ts';
import { getInheritedVariables, getSpecVariables } from '../environment/spec-variables.ts';
import { filesOf } from '../spec/definitions.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { worldKindOf } from '../spec/world-kind.ts';

/** Any other fault, such as a partition or a pause, has a state that an image lacks. */
export function usesImages(spec: CompleteSpec): boolean {
  const { schedule } = spec;
  return (
    (schedule.some(crashesClients) || findEarlyPoint(schedule) !== undefined) &&
    schedule.every((fault) => isRoundStep(fault) && (crashesNodes(fault) || compactsLogs(fault))) &&
    worldKindOf(spec) === 'servers'
  );
}

/** The moments from which the trial could go on, the latest first. A step may be due before its point is reached. */
export function listResumableMoments({ schedule }: CompleteSpec): Moment[] {
  const times = new Set(schedule.filter(crashesClients).map(({ at }) => at));
  return [...times]
    .sort((a, b) => b - a)
    .flatMap((before) => {
      const change = findEarlyPoint(schedule.filter(({ at }) => at === before));
      return change === undefined ? [{ before }] : [{ before, change }];
    });
}

/** Two specs give a moment the same key if they agree on all that comes before it. */
export function hashMoment(spec: CompleteSpec, { before, change }: Moment): string {
  const played = spec.schedule
    .filter(({ at }) => at < before)
    .map(({ round, ...fault }) => {
      const hasHealed = fault.at + fault.durationNs < before;
      const writes = hasHealed || round?.waitAfterBeginNs !== undefined ? round?.writes : undefined;
      return hasHealed
        ? { ...fault, round }
        : { ...fault, durationNs: null, round: { ...round, writes, waitAfterHealNs: undefined } };
    });
  return hashSettings(spec, [played, before, change?.node, change?.site, change?.count]);
}

/** Is the same for the changes at one site of one node, in all branches of a store of one age. */
export function hashKindOfMoment(spec: CompleteSpec, { before, change }: Moment): string {
  const writes = spec.schedule
    .filter(({ at }) => at < before)
    .reduce((sum, { round }) => sum + (round?.writes ?? 0), 0);
  return hashSettings(spec, [writes, change?.node, change?.site, change?.count]);
}

const settingsDigests = new WeakMap<CompleteSpec, string>();

const hashSettings = (spec: CompleteSpec, details: unknown): string =>
  hash('sha256', settingsDigests.getOrInsertComputed(spec, digestSettings) + JSON.stringify(details)).slice(0, 32);

/** A stored spec has a recorded environment. It shares the images of its seed, unless that changes a variable. */
function digestSettings(spec: CompleteSpec): string {
  const { schedule: _, faults: __, original: ___, environment: ____, ...others } = spec;
  const variables = Object.entries({ ...getInheritedVariables(spec), ...getSpecVariables(spec) }).sort();
  return hash('sha256', JSON.stringify({ ...others, definitions: filesOf(spec), variables }));
}

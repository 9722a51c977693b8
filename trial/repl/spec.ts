/**
 * Builds the spec (a trial's settings) for the `ordeal cluster` REPL. It says how the nodes start and how the history
 * is judged, but schedules no operations or faults.
 */

import { pluralize } from '../../runtime/text.ts';
import { findMembers, findNewestLog } from '../../systems/raft/stored-log.ts';
import { InputError } from '../input-error.ts';
import { FIELDS, type FieldName, flagOf, type SpecFields } from '../spec/fields.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { freshSeed, NODES_MAX, nodeNames, nodesOf, parseSpec } from '../spec/spec.ts';
import type { DataFolder } from './data-folder.ts';

/** What the flags of `ordeal cluster` set. */
export type ReplSettings = SpecFields & { readonly electionTimeoutMs?: number | undefined };

const ELECTION_TIMEOUT_MIN_MS = 300;
const ELECTION_TIMEOUT_MAX_MS = 60_000;
/** The recovery time grows by this many elections, because votes may split. */
const RECOVERY_ELECTIONS = 4;

/** Throws InputError. */
export function buildReplSpec({ electionTimeoutMs, ...given }: ReplSettings): CompleteSpec {
  const fixed = { workload: 'kv', clients: 1, ratePerSecond: 0, schedule: [] };
  // The seed names the client's sessions. With an earlier run's seed, new writes would be taken for retries.
  const spec = parseSpec({ operationTimeoutMs: 5000, ...given, ...fixed, seed: freshSeed() }, (field) =>
    field in FIELDS ? flagOf(field as FieldName) : field,
  );
  const timing = electionTimeoutMs === undefined ? {} : buildSlowElectionTiming(spec, electionTimeoutMs);
  return { ...spec, ...timing, spares: NODES_MAX - spec.nodes, byHand: true };
}

function buildSlowElectionTiming({ recoveryMs }: CompleteSpec, electionTimeoutMs: number) {
  if (electionTimeoutMs < ELECTION_TIMEOUT_MIN_MS || electionTimeoutMs > ELECTION_TIMEOUT_MAX_MS)
    throw new InputError('--election-timeout must be from 300ms to 1m, such as 10s');
  const longestTimeoutMs = 2 * electionTimeoutMs;
  return {
    electionTimeoutMs,
    // The client waits until an isolated leader steps down. Each earlier retry would add another entry to its log.
    attemptTimeoutMs: longestTimeoutMs,
    recoveryMs: recoveryMs + RECOVERY_ELECTIONS * longestTimeoutMs,
  };
}

export function readMembersAtStart(spec: CompleteSpec, folder: DataFolder | null): string[] {
  const initialMembers = nodeNames(spec.nodes);
  return folder === null
    ? initialMembers
    : findMembers(findNewestLog(folder.home, nodesOf(spec)), initialMembers).latest;
}

/** The spec for the cluster that a folder holds, or is to hold. Throws InputError if the given size does not fit. */
export function buildSpecForFolder(given: ReplSettings, folder: DataFolder): CompleteSpec {
  const storedInitialMembers = folder.list('founders');
  const spec = buildReplSpec(
    storedInitialMembers.length === 0 ? given : { ...given, nodes: storedInitialMembers.length },
  );
  const initialMembers = nodeNames(spec.nodes);
  const latest = readMembersAtStart(spec, folder);
  if (![undefined, initialMembers.length, latest.length].includes(given.nodes))
    throw new InputError(
      `${folder.path} holds a cluster of ${pluralize(latest.length, 'node')}, not ${given.nodes}: ` +
        'leave out --nodes, and resize it with the commands "add" and "remove"',
    );
  folder.add('founders', initialMembers);
  return spec;
}

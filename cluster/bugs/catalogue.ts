/**
 * All planted bugs of the built-in cluster, and the rules that result from enabling some of them. A rule is a named
 * decision of the algorithm, which a bug replaces (bug.ts).
 */

import { editDistance } from '../../runtime/edit-distance.ts';
import { CORRECT_RULES, type RaftRules } from '../raft/rules.ts';
import { CORRECT_REPLICA_RULES, type ReplicaRules } from '../replica/rules.ts';
import type { Bug } from './bug.ts';
import { CLIENT_AND_READ_BUGS } from './clients-and-reads.ts';
import { ELECTION_BUGS } from './elections.ts';
import { MEMBERSHIP_BUGS } from './membership.ts';
import { REPLICATION_BUGS } from './replication.ts';
import { SNAPSHOT_BUGS } from './snapshots.ts';

export const BUGS: readonly Bug[] = [
  ...ELECTION_BUGS,
  ...REPLICATION_BUGS,
  ...SNAPSHOT_BUGS,
  ...CLIENT_AND_READ_BUGS,
  ...MEMBERSHIP_BUGS,
];

/**
 * A bug's aid disables a safeguard that would mask the bug. This prefix on the bug's name selects the aid alone, as a
 * control experiment.
 */
export const AID_ONLY_PREFIX = 'aid-of-';

/** Finds a bug, or its control, by name. Throws RangeError for an unknown name, suggesting similar ones. */
export function findBug(name: string): Bug {
  const bug = BUGS.find((candidate) => candidate.name === name);
  if (bug !== undefined) return bug;
  if (name.startsWith(AID_ONLY_PREFIX)) return buildAidOnlyControl(findBug(name.slice(AID_ONLY_PREFIX.length)));
  const suggestions = suggestBugNames(name);
  throw new RangeError(
    suggestions.length > 0
      ? `there is no bug called "${name}"; did you mean ${suggestions.join(' or ')}?`
      : `there is no bug called "${name}"; "ordeal bugs" lists all ${BUGS.length}`,
  );
}

function buildAidOnlyControl(bug: Bug): Bug {
  if (bug.aid === undefined) throw new RangeError(`the bug "${bug.name}" needs no aid, so it has no aid-only control`);
  const { name, aid, ...rest } = bug;
  return {
    ...rest,
    name: AID_ONLY_PREFIX + name,
    what: `control: ${aid.why}`,
    breaks: [],
    raft: aid.raft,
    replica: {},
  };
}

export interface ClusterRules {
  readonly raft: RaftRules;
  readonly replica: ReplicaRules;
}

/**
 * Returns the correct rules with these bugs applied. Throws RangeError for an unknown name, or if two bugs replace the
 * same rule, since one would mask the other.
 */
export function rulesFor(names: readonly string[]): ClusterRules {
  if (names.length === 0) return { raft: CORRECT_RULES, replica: CORRECT_REPLICA_RULES };
  let raft: Partial<RaftRules> = {};
  let replica: Partial<ReplicaRules> = {};
  for (const bug of new Set(names.map(findBug))) {
    raft = mergeRules(raft, { ...bug.aid?.raft, ...bug.raft }, bug.name, names);
    replica = mergeRules(replica, bug.replica ?? {}, bug.name, names);
  }
  return { raft: { ...CORRECT_RULES, ...raft }, replica: { ...CORRECT_REPLICA_RULES, ...replica } };
}

function mergeRules<T extends object>(rules: T, patch: T, name: string, names: readonly string[]): T {
  for (const rule of Object.keys(patch) as (keyof T & string)[])
    if (rule in rules && rules[rule] !== patch[rule])
      throw new RangeError(
        `${name} changes the rule ${rule}, and so does another of ${names.join(', ')}: enable one at a time`,
      );
  return { ...rules, ...patch };
}

/** Suggests up to three names, closest first. Each contains `name` or is within a small edit distance of it. */
function suggestBugNames(name: string): string[] {
  return BUGS.map((bug) => ({ name: bug.name, distance: editDistance(name, bug.name) }))
    .filter(
      ({ name: candidate, distance }) =>
        distance <= Math.max(2, candidate.length / 3) || (name.length >= 4 && candidate.includes(name)),
    )
    .sort((a, b) => a.distance - b.distance)
    .slice(0, 3)
    .map(({ name: candidate }) => candidate);
}

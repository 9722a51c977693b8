/**
 * Works out which nodes form a replication group, in a system whose nodes have different roles (such as proxy and
 * storage) or shards. Reports count leaders and majorities within such a group.
 */

import { groupOfEvent } from '../../history/trial-records.ts';
import type { TrialRecord } from '../record.ts';

/** The nodes that have the same role and shard as `node`, itself included. A node that reports no shard matches any. */
export function groupOf({ trial, nodeEvents }: TrialRecord, node: string): readonly string[] {
  const roles = Object.values(trial.provenance.roles ?? {}).filter(Array.isArray);
  const sameRole: readonly string[] = roles.find((nodes) => nodes.includes(node)) ?? trial.nodes;
  const reportedGroups = new Map(
    nodeEvents.filter(({ detail }) => detail?.group).map((event) => [event.node, groupOfEvent(event)]),
  );
  return sameRole.filter(
    (other) =>
      !reportedGroups.has(node) || !reportedGroups.has(other) || reportedGroups.get(other) === reportedGroups.get(node),
  );
}

export const hasGroups = (record: TrialRecord): boolean =>
  groupOf(record, record.trial.nodes[0] ?? '').length < record.trial.nodes.length;

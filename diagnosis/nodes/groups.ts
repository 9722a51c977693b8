/**
 * Works out which nodes form a replication group, in a system whose nodes have different roles (such as proxy and
 * storage) or shards. Reports count leaders and majorities within such a group.
 */

import { groupOfEvent } from '../../history/trial-records.ts';
import { fieldOf } from '../../reports/json-field.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';

/** The nodes that have the same role and shard as `node`, itself included. A node that reports no shard matches any. */
export function groupOf({ trial, nodeEvents }: TrialData, node: string): readonly string[] {
  const roles = Object.values(trial.provenance.roles ?? {}).filter(Array.isArray);
  const sameRole: readonly string[] = roles.find((nodes) => nodes.includes(node)) ?? trial.nodes;
  const reportedGroups = new Map(
    nodeEvents.filter(({ detail }) => fieldOf(detail, 'group')).map((event) => [event.node, groupOfEvent(event)]),
  );
  return sameRole.filter(
    (other) =>
      !reportedGroups.has(node) || !reportedGroups.has(other) || reportedGroups.get(other) === reportedGroups.get(node),
  );
}

export const hasGroups = (data: TrialData): boolean =>
  groupOf(data, data.trial.nodes[0] ?? '').length < data.trial.nodes.length;

/**
 * Which nodes belong together, in a system with roles or shards. Leaders and majorities are meant within such a group.
 */

import { groupOfEvent } from '../../../history/trial-records.ts';
import { field } from '../../json-field.ts';
import type { TrialData } from '../trial-data.ts';

/** The nodes of a node's role and shard, itself included. */
export function groupOf({ trial, nodeEvents }: TrialData, node: string): readonly string[] {
  const roles = Object.values(trial.provenance.roles ?? {}).filter(Array.isArray);
  const ofRole: readonly string[] = roles.find((nodes) => nodes.includes(node)) ?? trial.nodes;
  const told = new Map(
    nodeEvents.filter(({ detail }) => field(detail, 'group')).map((one) => [one.node, groupOfEvent(one)]),
  );
  return ofRole.filter((other) => !told.has(node) || !told.has(other) || told.get(other) === told.get(node));
}

export const hasGroups = (data: TrialData): boolean =>
  groupOf(data, data.trial.nodes[0] ?? '').length < data.trial.nodes.length;

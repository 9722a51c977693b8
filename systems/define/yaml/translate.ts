/**
 * Translates a description (a system written in YAML) into the object that `defineSystem` takes, by turning each of its
 * command lines into a function that runs it.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { AnySystem, Cluster, Node, Role } from '../system.ts';
import { findNamedNodes } from './named-nodes.ts';
import { createCommandFunction } from './node-start.ts';
import { expandPlaceholders } from './placeholders.ts';
import { type ProgramTemplate, runProgram } from './programs.ts';
import { createQueryFunctions } from './queries.ts';
import type { NodeDescription, SystemDescription } from './schema.ts';

const STEP_TIMEOUT_MS = 55_000;
const ADMIN_TIMEOUT_MS = 10_000;
const JOIN_TIMEOUT_MS = 25_000;
const JOIN_PAUSE_MS = 200;
const NO_WIPE_REASON =
  'a node that lost its disk would start outside the cluster, because of "join" or "starts.bootstrap"';

/** Paths that begin with "./" are relative to `folder`. */
export function translateDescription(description: SystemDescription, folder: string): AnySystem {
  const { roles, isolation, lists, version, afterHealing, admin, starts, startMs = JOIN_TIMEOUT_MS } = description;
  const createClusterStep =
    (template: ProgramTemplate) =>
    ({ nodes }: Cluster) =>
      runProgram(template, { node: nodes[0] as Node, lists }, folder, STEP_TIMEOUT_MS);
  const createAdminStep = (template: ProgramTemplate) => (node: Node, member: Node) =>
    runProgram(template, { node, member, lists }, folder, ADMIN_TIMEOUT_MS);
  // Joining is retried, because a cluster refuses a node while it elects a leader or still adds the previous node.
  const createJoinStep = (template: ProgramTemplate) => (node: Node, member: Node) =>
    retry(
      () => runProgram(template, { node, member, lists }, folder, JOIN_TIMEOUT_MS),
      Math.min(startMs, JOIN_TIMEOUT_MS),
    );
  const createFunctions = (systemOrRole: NodeDescription): Role => ({
    ...(systemOrRole.command && { command: createCommandFunction(systemOrRole, lists) }),
    ...createQueryFunctions(systemOrRole, lists, folder),
    ...(systemOrRole.prepare && { prepare: createClusterStep(systemOrRole.prepare) }),
    ...(systemOrRole.join && { joinStep: createJoinStep(systemOrRole.join) }),
  });
  const roleEntries = Object.entries(roles ?? {}).map(([name, role]) => [
    name,
    { ...omitStartFields(role), ...createFunctions(inheritStartFields(role, description)) },
  ]);
  const { lists: _lists, ...fields } = omitStartFields(description);
  return {
    ...fields,
    ...createFunctions(description),
    namedNodes: findNamedNodes(description),
    ...(roles && { roles: Object.fromEntries(roleEntries) }),
    ...(isolation && { isolation: () => isolation }),
    ...(description.rangeSnapshots && { rangeSnapshots: true }),
    ...(version?.includes('{') && { version: (node: Node) => expandPlaceholders(version, { node, lists }) }),
    ...(afterHealing && { afterHealing: createClusterStep(afterHealing) }),
    ...(admin && {
      admin: {
        ...Object.fromEntries(
          Object.entries(admin).map(([name, template]) => [name, template && createAdminStep(template)]),
        ),
        startsEmpty: starts?.join !== undefined,
      },
      ...((description.join ?? starts?.bootstrap) && {
        unsupportedFaults: { wipe: NO_WIPE_REASON, ...description.unsupportedFaults },
      }),
    }),
  } as unknown as AnySystem;
}

/** A role with the parts of its start that it takes from the system. */
function inheritStartFields(
  role: NodeDescription,
  { command, files, setup, starts, environment }: SystemDescription,
): NodeDescription {
  return { command, files, setup, starts, ...role, environment: { ...environment, ...role.environment } };
}

/** Leaves out the fields that have become part of `command` and `joinStep`. */
function omitStartFields<T extends NodeDescription>({ environment, files, starts, setup, join, ...rest }: T) {
  return rest;
}

async function retry(action: () => Promise<unknown>, timeoutMs: number): Promise<unknown> {
  for (const deadline = performance.now() + timeoutMs; ; await sleep(JOIN_PAUSE_MS, null, { ref: false }))
    try {
      return await action();
    } catch (error) {
      if (performance.now() > deadline) throw error;
    }
}

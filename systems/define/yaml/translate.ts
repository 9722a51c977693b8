/** Translates a description into what `defineSystem` takes. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { AnySystem, Cluster, Node, Role } from '../system.ts';
import { namedNodesOf } from './named-nodes.ts';
import { starterOf } from './node-start.ts';
import { filled } from './placeholders.ts';
import { run, type Words } from './programs.ts';
import { questionsOf } from './questions.ts';
import type { Description, NodeDescription } from './schema.ts';

const STEP_MS = 55_000;
const ADMIN_MS = 10_000;
const JOIN_MS = 25_000;
const JOIN_PAUSE_MS = 200;
const NO_WIPE = 'a node that lost its disk would start outside the cluster, because of "join" or "starts.bootstrap"';

/** Paths that begin with "./" are relative to `folder`. */
export function translated(description: Description, folder: string): AnySystem {
  const { roles, isolation, lists, version, afterHealing, admin, starts, startMs = JOIN_MS } = description;
  const onFirstNode =
    (words: Words) =>
    ({ nodes }: Cluster) =>
      run(words, { node: nodes[0] as Node, lists }, folder, STEP_MS);
  const withMember = (words: Words) => (node: Node, member: Node) =>
    run(words, { node, member, lists }, folder, ADMIN_MS);
  // A cluster refuses a node while it elects a leader, or takes in the node before it.
  const joining = (words: Words) => (node: Node, member: Node) =>
    retried(() => run(words, { node, member, lists }, folder, JOIN_MS), Math.min(startMs, JOIN_MS));
  const functionsOf = (one: NodeDescription): Role => ({
    ...(one.command && { command: starterOf(one, lists) }),
    ...questionsOf(one, lists, folder),
    ...(one.prepare && { prepare: onFirstNode(one.prepare) }),
    ...(one.join && { joinStep: joining(one.join) }),
  });
  const ofRoles = Object.entries(roles ?? {}).map(([name, role]) => [
    name,
    { ...withoutStart(role), ...functionsOf(wholeRole(role, description)) },
  ]);
  const { lists: _lists, ...fields } = withoutStart(description);
  return {
    ...fields,
    ...functionsOf(description),
    namedNodes: namedNodesOf(description),
    ...(roles && { roles: Object.fromEntries(ofRoles) }),
    ...(isolation && { isolation: () => isolation }),
    ...(version?.includes('{') && { version: (node: Node) => filled(version, { node, lists }) }),
    ...(afterHealing && { afterHealing: onFirstNode(afterHealing) }),
    ...(admin && {
      admin: {
        ...Object.fromEntries(Object.entries(admin).map(([name, words]) => [name, words && withMember(words)])),
        startsEmpty: starts?.join !== undefined,
      },
      ...((description.join ?? starts?.bootstrap) && {
        unsupportedFaults: { wipe: NO_WIPE, ...description.unsupportedFaults },
      }),
    }),
  } as unknown as AnySystem;
}

/** A role with the parts of its start that it takes from the system. */
function wholeRole(own: NodeDescription, { command, files, setup, starts, environment }: Description): NodeDescription {
  return { command, files, setup, starts, ...own, environment: { ...environment, ...own.environment } };
}

/** Leaves out the fields that have become part of `command` and `joinStep`. */
function withoutStart<T extends NodeDescription>({ environment, files, starts, setup, join, ...rest }: T) {
  return rest;
}

async function retried(act: () => Promise<unknown>, limitMs: number): Promise<unknown> {
  for (const deadline = performance.now() + limitMs; ; await sleep(JOIN_PAUSE_MS, null, { ref: false }))
    try {
      return await act();
    } catch (error) {
      if (performance.now() > deadline) throw error;
    }
}

/**
 * Validates a description (a system written in YAML) beyond the types of its fields. It finds fields that conflict, and
 * expands every placeholder such as `{port}` for a stub node, so that a wrong name is reported with its line before
 * anything starts.
 */

import { messageOf } from '../../../runtime/user-code/user-results.ts';
import { whyInvalidRoles } from '../roles.ts';
import { findNamedNodes } from './named-nodes.ts';
import {
  buildMemberScopes,
  expandCommand,
  expandPattern,
  expandPlaceholders,
  type PlaceholderScope,
} from './placeholders.ts';
import { descriptionSchema, type NodeDescription, type SystemDescription } from './schema.ts';
import { createStubNode } from './stub-node.ts';

type Path = (string | number)[];

interface Problem {
  readonly path: Path;
  readonly message: string;
  /** Which line of a text is meant, from 1. */
  readonly params?: { readonly line: number };
}

/** A role without one of these takes the system's. */
const INHERITED_FIELDS = ['command', 'ready', 'files', 'setup', 'starts', 'status', 'time'] as const;

export const validatedDescriptionSchema = descriptionSchema.superRefine(
  (description, context) => {
    // Each check relies on those before it.
    for (const check of [findConflicts, findListProblems, findPlaceholderProblems]) {
      const problems = new Map(
        check(description).map((problem) => [[...problem.path, problem.params?.line].join(), problem]),
      );
      for (const problem of problems.values()) context.addIssue({ code: 'custom', ...problem });
      if (problems.size > 0) return;
    }
  },
  { when: ({ issues }) => issues.length === 0 },
);

function findConflicts(description: SystemDescription): Problem[] {
  const { roles, urls, admin, starts, status, join, raft } = description;
  const problemIf = (isWrong: unknown, field: string, message: string): Problem[] =>
    isWrong ? [{ path: field.split('.'), message }] : [];
  const roleProblem = whyInvalidRoles(description);
  const namedNodes = findNamedNodes(description);
  return [
    ...problemIf(roleProblem, 'roles', String(roleProblem)),
    ...problemIf(roles && join, 'join', 'put it into the role whose nodes join'),
    ...Object.entries(roles ?? {}).flatMap(([name, role]) =>
      problemIf(role.starts?.join, `roles.${name}.starts.join`, 'the members of a role never change; use "first"'),
    ),
    ...(['files', 'setup', 'starts', 'join', 'time', 'admin'] as const).flatMap((field) =>
      problemIf(urls && description[field], field, 'is only for nodes that Ordeal starts, so it cannot go with "urls"'),
    ),
    ...problemIf(admin?.add && !admin.remove, 'admin', '"add" needs "remove" too'),
    ...problemIf(admin?.remove && !admin.add && !starts?.join, 'admin', '"remove" needs "add", or "starts.join"'),
    ...problemIf(
      admin?.remove && namedNodes,
      'admin',
      `members cannot change while ${namedNodes?.join(', ')} are written out: use {peers} or "lists"`,
    ),
    ...problemIf(
      starts?.join && !admin?.remove,
      'starts.join',
      'is for a node that returns after "admin.remove"; for a new cluster, use "bootstrap" and "first"',
    ),
    ...problemIf(admin?.remove && status?.leader && !status.members, 'status', 'with "admin", it needs "members"'),
    ...problemIf(raft && status?.leader && !status.term, 'status', 'with "raft", it needs "term"'),
  ];
}

/** Each of the `lists` must expand for at least one role. It is checked again wherever a role uses it. */
function findListProblems(description: SystemDescription): Problem[] {
  const nodes = roleNamesOf(description).map((role) => createStubNode(description, role));
  return Object.entries(description.lists ?? {}).flatMap(([name, list]) => {
    const byRole = nodes.map((node) => {
      const groupProblems = catchProblem(['lists', name, 'of'], () => buildMemberScopes(list, node));
      if (groupProblems.length > 0) return groupProblems;
      const [scope = { node, member: { id: node.id, number: 1 } }] = buildMemberScopes(list, node);
      return findExpansionProblems(list.each, scope, ['lists', name, 'each']);
    });
    return byRole.some(({ length }) => length === 0) ? [] : (byRole[0] ?? []);
  });
}

function findPlaceholderProblems(description: SystemDescription): Problem[] {
  const { lists, version, environment, prepare, afterHealing, join, admin } = description;
  const firstNode = createStubNode(description);
  const roleProblems = roleNamesOf(description).flatMap((name) => {
    const role: NodeDescription = description.roles?.[name] ?? {};
    const node = createStubNode(description, name);
    return [
      ...INHERITED_FIELDS.flatMap((field) => {
        if (role[field] !== undefined) return findFieldProblems(role, field, { node, lists }, ['roles', name, field]);
        // One command may serve roles with and without a port.
        return findFieldProblems(description, field, { node, lists }, [field], node.id !== firstNode.id);
      }),
      ...findExpansionProblems({ environment: role.environment, prepare: role.prepare }, { node, lists }, [
        'roles',
        name,
      ]),
      ...findExpansionProblems(role.join, { node, member: node, lists }, ['roles', name, 'join']),
    ];
  });
  return [
    ...roleProblems,
    ...findExpansionProblems({ version, environment, prepare, afterHealing }, { node: firstNode, lists }, []),
    ...findExpansionProblems({ join, admin }, { node: firstNode, member: firstNode, lists }, []),
  ];
}

function findFieldProblems(
  owner: NodeDescription,
  field: (typeof INHERITED_FIELDS)[number],
  scope: PlaceholderScope,
  path: Path,
  mayLackPort = false,
): Problem[] {
  const port = field === 'ready' || field === 'status' || field === 'time' ? owner[field]?.port : undefined;
  const patterns = field === 'status' ? (['leader', 'term', 'members'] as const) : [];
  return [
    ...catchProblem([...path, 'port'], () => port === undefined || scope.node.addressOf(scope.node.id, port)),
    ...patterns.flatMap((name) =>
      catchProblem([...path, name], () => expandPattern(owner.status?.[name] ?? '', scope)),
    ),
    ...findExpansionProblems(owner[field], scope, path, mayLackPort),
  ];
}

/** Returns a problem for each argument or line in `value` whose placeholders cannot be expanded. */
function findExpansionProblems(value: unknown, scope: PlaceholderScope, path: Path, mayLackPort = false): Problem[] {
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([key, inner]) =>
      findExpansionProblems(inner, scope, [...path, Array.isArray(value) ? Number(key) : key], mayLackPort),
    );
  const { id, ports } = scope.node;
  const expand = (text: string): unknown => {
    if (!mayLackPort && Object.keys(ports).length === 0 && /\{(port|url)\}/.test(text))
      throw new Error(`${id} has no port`);
    return typeof path.at(-1) === 'number' ? expandCommand([text], scope) : expandPlaceholders(text, scope);
  };
  return String(value)
    .split('\n')
    .flatMap((text, index) => catchProblem(path, () => expand(text), index + 1));
}

function catchProblem(path: Path, action: () => unknown, line = 1): Problem[] {
  try {
    action();
    return [];
  } catch (error) {
    return [{ path, message: messageOf(error), params: { line } }];
  }
}

/** A system without roles is one role with an empty name. */
const roleNamesOf = ({ roles }: SystemDescription): string[] => (roles === undefined ? [''] : Object.keys(roles));

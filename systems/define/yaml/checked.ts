/** Checks a description as a whole, so that a wrong name is reported with its line before anything starts. */

import { messageOf } from '../../../runtime/user-code/user-results.ts';
import { whyInvalidRoles } from '../roles.ts';
import { namedNodesOf } from './named-nodes.ts';
import { entriesOf, filled, filledCommand, filledPattern, type Scope } from './placeholders.ts';
import { type Description, descriptionSchema, type NodeDescription } from './schema.ts';
import { standIn } from './stand-in.ts';

type Path = (string | number)[];

interface Problem {
  readonly path: Path;
  readonly message: string;
  /** Which line of a text is meant, from 1. */
  readonly params?: { readonly line: number };
}

/** A role without one of these takes the system's. */
const INHERITED = ['command', 'ready', 'files', 'setup', 'starts', 'status', 'time'] as const;

export const checkedDescription = descriptionSchema.superRefine(
  (description, context) => {
    // Each check relies on those before it.
    for (const check of [conflicts, wrongLists, wrongPlaceholders]) {
      const problems = new Map(check(description).map((one) => [[...one.path, one.params?.line].join(), one]));
      for (const one of problems.values()) context.addIssue({ code: 'custom', ...one });
      if (problems.size > 0) return;
    }
  },
  { when: ({ issues }) => issues.length === 0 },
);

function conflicts(description: Description): Problem[] {
  const { roles, urls, admin, starts, status, join, raft } = description;
  const when = (isWrong: unknown, field: string, message: string): Problem[] =>
    isWrong ? [{ path: field.split('.'), message }] : [];
  const ofRoles = whyInvalidRoles(description);
  const named = namedNodesOf(description);
  return [
    ...when(ofRoles, 'roles', String(ofRoles)),
    ...when(roles && join, 'join', 'put it into the role whose nodes join'),
    ...Object.entries(roles ?? {}).flatMap(([name, role]) =>
      when(role.starts?.join, `roles.${name}.starts.join`, 'the members of a role never change; use "first"'),
    ),
    ...(['files', 'setup', 'starts', 'join', 'time', 'admin'] as const).flatMap((field) =>
      when(urls && description[field], field, 'is only for nodes that Ordeal starts, so it cannot go with "urls"'),
    ),
    ...when(admin?.add && !admin.remove, 'admin', '"add" needs "remove" too'),
    ...when(admin?.remove && !admin.add && !starts?.join, 'admin', '"remove" needs "add", or "starts.join"'),
    ...when(
      admin?.remove && named,
      'admin',
      `members cannot change while ${named?.join(', ')} are written out: use {peers} or "lists"`,
    ),
    ...when(
      starts?.join && !admin?.remove,
      'starts.join',
      'is for a node that returns after "admin.remove"; for a new cluster, use "bootstrap" and "first"',
    ),
    ...when(admin?.remove && status?.leader && !status.members, 'status', 'with "admin", it needs "members"'),
    ...when(raft && status?.leader && !status.term, 'status', 'with "raft", it needs "term"'),
  ];
}

/** A list must suit some role. Whether it suits those that use it shows where they do. */
function wrongLists(description: Description): Problem[] {
  const nodes = roleNamesOf(description).map((role) => standIn(description, role));
  return Object.entries(description.lists ?? {}).flatMap(([name, list]) => {
    const byRole = nodes.map((node) => {
      const ofGroup = tried(['lists', name, 'of'], () => entriesOf(list, node));
      if (ofGroup.length > 0) return ofGroup;
      const [scope = { node, member: { id: node.id, number: 1 } }] = entriesOf(list, node);
      return problemsIn(list.each, scope, ['lists', name, 'each']);
    });
    return byRole.some(({ length }) => length === 0) ? [] : (byRole[0] ?? []);
  });
}

function wrongPlaceholders(description: Description): Problem[] {
  const { lists, version, environment, prepare, afterHealing, join, admin } = description;
  const first = standIn(description);
  const ofRoles = roleNamesOf(description).flatMap((name) => {
    const role: NodeDescription = description.roles?.[name] ?? {};
    const node = standIn(description, name);
    return [
      ...INHERITED.flatMap((field) => {
        if (role[field] !== undefined) return problemsOfField(role, field, { node, lists }, ['roles', name, field]);
        // One command may serve roles with and without a port.
        return problemsOfField(description, field, { node, lists }, [field], node.id !== first.id);
      }),
      ...problemsIn({ environment: role.environment, prepare: role.prepare }, { node, lists }, ['roles', name]),
      ...problemsIn(role.join, { node, member: node, lists }, ['roles', name, 'join']),
    ];
  });
  return [
    ...ofRoles,
    ...problemsIn({ version, environment, prepare, afterHealing }, { node: first, lists }, []),
    ...problemsIn({ join, admin }, { node: first, member: first, lists }, []),
  ];
}

function problemsOfField(
  owner: NodeDescription,
  field: (typeof INHERITED)[number],
  scope: Scope,
  path: Path,
  mayLackPort = false,
): Problem[] {
  const port = field === 'ready' || field === 'status' || field === 'time' ? owner[field]?.port : undefined;
  const patterns = field === 'status' ? (['leader', 'term', 'members'] as const) : [];
  return [
    ...tried([...path, 'port'], () => port === undefined || scope.node.addressOf(scope.node.id, port)),
    ...patterns.flatMap((name) => tried([...path, name], () => filledPattern(owner.status?.[name] ?? '', scope))),
    ...problemsIn(owner[field], scope, path, mayLackPort),
  ];
}

/** Each word or line in a value that cannot be filled in. */
function problemsIn(value: unknown, scope: Scope, path: Path, mayLackPort = false): Problem[] {
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([key, inner]) =>
      problemsIn(inner, scope, [...path, Array.isArray(value) ? Number(key) : key], mayLackPort),
    );
  const { id, ports } = scope.node;
  const fill = (text: string): unknown => {
    if (!mayLackPort && Object.keys(ports).length === 0 && /\{(port|url)\}/.test(text))
      throw new Error(`${id} has no port`);
    return typeof path.at(-1) === 'number' ? filledCommand([text], scope) : filled(text, scope);
  };
  return String(value)
    .split('\n')
    .flatMap((text, at) => tried(path, () => fill(text), at + 1));
}

function tried(path: Path, act: () => unknown, line = 1): Problem[] {
  try {
    act();
    return [];
  } catch (error) {
    return [{ path, message: messageOf(error), params: { line } }];
  }
}

/** A system without roles is one role with an empty name. */
const roleNamesOf = ({ roles }: Description): string[] => (roles === undefined ? [''] : Object.keys(roles));

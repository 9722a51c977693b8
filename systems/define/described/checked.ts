/** Checks a description as a whole, so that a wrong name is reported with its line before anything starts. */

import { messageOf } from '../../../runtime/user-answers.ts';
import { layoutOf, problemOfRoles } from '../roles.ts';
import type { Node } from '../system.ts';
import { filled } from './placeholders.ts';
import { type Description, descriptionSchema, type NodeDescription } from './schema.ts';

export const checkedDescription = descriptionSchema.superRefine(
  (description, context) => {
    const problem = problemOfRoles(description);
    const problems = problem === null ? wrongPlaceholders(description) : [{ path: ['roles'], message: problem }];
    for (const one of problems) context.addIssue({ code: 'custom', ...one });
  },
  { when: ({ issues }) => issues.length === 0 },
);

/** Tries every placeholder on a node that never runs. Returns the path of each word that cannot be filled in, and why. */
function wrongPlaceholders(description: Description): { path: (string | number)[]; message: string }[] {
  const { roles = {}, ports = ['main'], options = {} } = description;
  const layout = layoutOf(description);
  const portsOf = (id: string): readonly string[] | undefined => {
    const role = layout?.find(({ nodes }) => nodes.includes(id));
    return layout === undefined
      ? /^n[1-9]$/.test(id)
        ? ports
        : undefined
      : role && (roles[role.name]?.ports ?? ports);
  };
  const addressOf = (id: string, port?: string): string => {
    const own = portsOf(id);
    const nodes = layout?.flatMap((role) => role.nodes).join(', ') ?? 'n1, n2, …';
    if (own === undefined && Object.hasOwn(roles, id))
      throw new Error(`the role ${id} has several nodes: write {addressesOf(${id})}, or name one of ${nodes}`);
    if (own === undefined) throw new Error(`there is no node "${id}"; there are: ${nodes}`);
    if (own.length === 0 || (port !== undefined && !own.includes(port)))
      throw new Error(`the node ${id} has no port${port === undefined ? '' : ` "${port}"`}`);
    return '';
  };
  const addressesOf = (name: string, port?: string): string[] => {
    const role = layout?.find((one) => one.name === name);
    if (role === undefined) throw new Error(`there is no role "${name}"`);
    return role.nodes.map((id) => addressOf(id, port));
  };
  const problemsIn = (value: unknown, id: string, path: (string | number)[]): ReturnType<typeof wrongPlaceholders> => {
    if (typeof value === 'object' && value !== null)
      return Object.entries(value).flatMap(([key, inner]) =>
        problemsIn(inner, id, [...path, Array.isArray(value) ? Number(key) : key]),
      );
    const own = Object.fromEntries((portsOf(id) ?? []).map((name) => [name, 0]));
    try {
      if (portsOf(id)?.length === 0 && /\{(port|url)\}/.test(String(value))) throw new Error(`${id} has no port`);
      filled(String(value), {
        id,
        ports: own,
        options,
        addressOf,
        sharedAddress: addressOf,
        addressesOf,
      } as unknown as Node);
      return [];
    } catch (error) {
      return [{ path, message: messageOf(error) }];
    }
  };
  const ofNode = ({ command, environment, ready, prepare }: NodeDescription) => ({
    command,
    environment,
    ready,
    prepare,
  });
  return [
    ...problemsIn(ofNode(description), layout?.[0]?.nodes[0] ?? 'n1', []),
    ...(layout ?? []).flatMap(({ name, nodes }) =>
      problemsIn(ofNode(roles[name] ?? {}), nodes[0] ?? '', ['roles', name]),
    ),
  ];
}

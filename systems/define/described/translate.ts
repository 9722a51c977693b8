/** Translates a description into what `defineSystem` takes. */

import { execFile } from 'node:child_process';
import { programsOf } from '../start-nodes.ts';
import type { AnySystem, Node, Program, Role } from '../system.ts';
import { filled } from './placeholders.ts';
import type { Description, NodeDescription } from './schema.ts';

const READY_MS = 2000;
const PREPARE_MS = 55_000;

type Words = {
  readonly command: readonly string[];
  readonly environment?: { readonly [name: string]: string } | undefined;
};

/** Paths that begin with "./" are relative to `folder`. */
export function translated(description: Description, folder: string): AnySystem {
  const { roles, isolation, environment: shared } = description;
  const ofRoles = Object.entries(roles ?? {}).map(([name, { environment, ...role }]) => {
    const whole = { ...role, command: role.command ?? description.command, environment: { ...shared, ...environment } };
    return [name, { ...role, ...functionsOf(whole, folder) }];
  });
  return {
    ...description,
    ...functionsOf(description, folder),
    ...(roles && { roles: Object.fromEntries(ofRoles) }),
    ...(isolation && { isolation: () => isolation }),
  } as unknown as AnySystem;
}

function functionsOf({ command, environment, ready, prepare }: NodeDescription, folder: string): Role {
  const isReady = (node: Node): unknown => {
    if (ready?.http !== undefined) return fetch(node.url + filled(ready.http, node));
    if (ready?.output !== undefined) return node.output.includes(filled(ready.output, node));
    return run(programAt({ command: ready?.command ?? [], environment }, node), folder, READY_MS);
  };
  return {
    ...(command && { command: (node) => programAt({ command, environment }, node) }),
    ...(ready && { ready: isReady }),
    ...(prepare && { prepare: ({ nodes }) => run(programAt(prepare, nodes[0] as Node), folder, PREPARE_MS) }),
  };
}

function programAt({ command, environment = {} }: Words, node: Node): Program {
  return {
    command: command.map((word) => filled(word, node)),
    environment: Object.fromEntries(Object.entries(environment).map(([name, value]) => [name, filled(value, node)])),
  };
}

function run(program: Program, folder: string, timeout: number): Promise<true> {
  const [{ command: [file = '', ...words] = [], environment = {} } = {}] = programsOf(program, folder);
  const options = { cwd: folder, env: { ...process.env, ...environment }, timeout, killSignal: 'SIGKILL' as const };
  return new Promise((resolve, reject) =>
    execFile(file, words, options, (error, stdout, stderr) => {
      const said = (stderr.trim() || stdout.trim()).split('\n').at(-1) || error?.code || error?.signal;
      return error === null ? resolve(true) : reject(new Error(`${file} failed: ${said}`));
    }).stdin?.end(),
  );
}

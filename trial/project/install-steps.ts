/**
 * Guesses commands for `ordeal init`: the project's build, and the workflow's steps that install Ordeal and the servers
 * that the system starts.
 */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { isInside, relativePath } from '../../runtime/slashes.ts';
import { readTextFile } from '../../runtime/text-file.ts';
import { splitCommand } from '../../systems/maelstrom/node-programs.ts';
import { isFileName } from '../spec/file-name.ts';
import { findGoBuildCommands } from './go-build.ts';
import type { TestTarget } from './project.ts';
import { listAncestors } from './root.ts';
import { readSystemSources } from './yaml-system.ts';

/** Ubuntu's packages, by the name of a built-in system or of a program that a system file starts. */
const SERVER_PACKAGES: readonly (readonly [names: string, packages: string])[] = [
  ['etcd', 'etcd-server'],
  ['etcdctl', 'etcd-client'],
  ['org.apache.zookeeper[\\w.]+', 'zookeeper python3-kazoo'],
  ['redis|redis-server', 'redis-server'],
  ['redis-sentinel', 'redis-sentinel'],
  ['postgres|postgres.sh|initdb|pg_ctl', 'postgresql'],
  ['patroni|patroni.yml', 'patroni postgresql python3-etcd'],
  ['mariadb|mariadbd', 'mariadb-server'],
  ['libgalera_smm.so', 'galera-4 rsync'],
  ['nats-server', 'nats-server'],
  ['memcached', 'memcached'],
  ['rabbitmq-server', 'rabbitmq-server'],
];
/** For faults of disks, and for native stacks. The runners have the C compiler that `clock` needs. */
const TOOL_PACKAGES = ['fuse3', 'gdb'];
/** Newer packages confine mariadbd to its own data folder, and the nodes' folders are in the workspace. */
const ALLOW_MARIADB = `if [ -f /etc/apparmor.d/mariadbd ]; then
  echo "\\"$GITHUB_WORKSPACE/**\\" rwk," | sudo tee -a /etc/apparmor.d/local/mariadbd
  sudo apparmor_parser -r /etc/apparmor.d/mariadbd
fi`;
/** Ubuntu's AppArmor rules leave ordinary users no rights inside a namespace of their own. */
const ALLOW_NAMESPACES = 'sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0';

/** Corepack runs the project's version of pnpm or Yarn. --force replaces the runner's own `yarn`. */
const INSTALL_COREPACK = 'npm install --global --force corepack';
/** Commands by the lock file that calls for them. Only the first that applies is used. */
const PACKAGE_MANAGERS = [
  ['pnpm-lock.yaml', `${INSTALL_COREPACK} && pnpm install --frozen-lockfile`],
  // By default, Yarn writes no node_modules, from which the workflow runs Ordeal.
  ['yarn.lock', `${INSTALL_COREPACK} && YARN_NODE_LINKER=node-modules yarn install`],
  ['package-lock.json', 'npm ci'],
  ['npm-shrinkwrap.json', 'npm ci'],
  ['bun.lock', 'npm install --global bun && bun install --frozen-lockfile'],
] as const;
const PIP_INSTALL = 'python3 -m pip install -r requirements.txt';

const names = z.record(z.string(), z.unknown()).optional();
const manifestSchema = z.object({
  scripts: names,
  dependencies: names,
  devDependencies: names,
  workspaces: z.unknown().optional(),
});

/** The project's package.json; empty if it is missing or unreadable. */
export function readPackageJson(root: string): z.output<typeof manifestSchema> {
  try {
    return manifestSchema.parse(JSON.parse(readTextFile(path.join(root, 'package.json'))));
  } catch {
    return {};
  }
}

/** Installs in the folder of the nearest lock file. That of another package counts only if it heads a workspace. */
function chooseInstallCommand(root: string, repositoryRoot: string): string {
  const has = (folder: string, file: string): boolean => existsSync(path.join(folder, file));
  const ancestors = listAncestors(root);
  const folders = ancestors.slice(0, ancestors.indexOf(repositoryRoot) + 1);
  const ownPackage = folders.find((folder) => has(folder, 'package.json')) ?? root;
  for (const folder of folders) {
    if (folder !== ownPackage && !has(folder, 'pnpm-workspace.yaml') && !readPackageJson(folder).workspaces) continue;
    const [, command] = PACKAGE_MANAGERS.find(([lockFile]) => has(folder, lockFile)) ?? [];
    if (command !== undefined) return folder === root ? command : `cd ${relativePath(root, folder)} && ${command}`;
  }
  return 'npm install';
}

export function buildInstallCommands(
  root: string,
  repositoryRoot: string,
  targets: readonly TestTarget[],
  hasNamespaces = false,
): string[] {
  const install = chooseInstallCommand(root, repositoryRoot);
  const systems = targets.flatMap(({ system }) => system ?? []);
  if (systems.length === 0) return [install];
  const sourceOf = (file: string): string[] => readSystemSources(path.resolve(root, file)).map(({ text }) => text);
  const text = systems.flatMap((system) => (isFileName(system) ? sourceOf(system) : `'${system}'`)).join('\n');
  const servers = SERVER_PACKAGES.filter(([programs]) => new RegExp(`['"\`/](${programs})['"\` ]`).test(text));
  const packages = [...servers.map(([, name]) => name), ...TOOL_PACKAGES, ...(hasNamespaces ? ['nftables'] : [])];
  return [
    `sudo apt-get update && sudo apt-get install -y ${packages.join(' ')}`,
    ...(packages.includes('mariadb-server') ? [ALLOW_MARIADB] : []),
    ...(hasNamespaces ? [ALLOW_NAMESPACES] : []),
    install,
    ...(existsSync(path.join(root, 'requirements.txt')) ? [PIP_INSTALL] : []),
  ];
}

/** The value for the key `build`, if the project seems to need one. GitHub's runners have these toolchains. */
export function guessBuildCommand(
  root: string,
  repositoryRoot: string,
  targets: readonly TestTarget[],
): string | undefined {
  if (targets.every(({ system }) => system === undefined)) return undefined;
  const mentionedPaths = targets.flatMap((target) => findMentionedPaths(root, target));
  const commands = [
    ...(readPackageJson(root).scripts?.build === undefined ? [] : ['npm run build']),
    ...findGoBuildCommands(root, repositoryRoot, mentionedPaths),
    ...(existsSync(path.join(root, 'Cargo.toml')) ? ['cargo build --release'] : []),
  ];
  return commands.length === 0 ? undefined : commands.join(' && ');
}

/**
 * The relative paths in a node's command or a system file, resolved. Those that begin a list come first, as a command's
 * program does.
 */
function findMentionedPaths(root: string, { system = '', node }: TestTarget): string[] {
  if (node !== undefined)
    return splitCommand(node, root).filter((word) => path.isAbsolute(word) && isInside(root, word));
  if (!isFileName(system)) return [];
  const file = path.resolve(root, system);
  const text = readSystemSources(file)
    .map((part) => part.text)
    .join('\n');
  // Matches a quoted path that begins with ./, ../ or bin/. The first group is a "[" before it.
  const found = [...text.matchAll(/(\[\s*)?(?:['"`]|\}\/)((?:\.\.?|bin)\/[\w./-]+)(?=['"`])/g)];
  const ordered = [...found.filter(([, opensList]) => opensList), ...found];
  return ordered.map(([, , name = '']) => path.resolve(path.dirname(file), name));
}

/** The steps of a workflow that install Ordeal, the project's toolchain and the servers that its system starts. */

import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { partsOf } from '../../runtime/user-file.ts';
import { isFileName } from '../spec/file-name.ts';
import type { Target } from './project.ts';

/** Ubuntu's packages, by the name of a built-in system or of a program that a system file starts. */
const SERVERS: readonly (readonly [names: string, packages: string])[] = [
  ['etcd', 'etcd-server'],
  ['redis|redis-server', 'redis-server'],
  ['redis-sentinel', 'redis-sentinel'],
  ['postgres|initdb|pg_ctl', 'postgresql'],
  ['mariadb|mariadbd', 'mariadb-server'],
  ['libgalera_smm.so', 'galera-4 rsync'],
  ['nats-server', 'nats-server'],
  ['memcached', 'memcached'],
  ['rabbitmq-server', 'rabbitmq-server'],
];
/** For faults of disks. The runners have the C compiler that `clock` needs. */
const FAULT_PACKAGES = ['fuse3'];

/** Commands by the file that calls for them. Only the first that applies is used. */
const PACKAGE_MANAGERS = [
  ['pnpm-lock.yaml', 'corepack enable && pnpm install --frozen-lockfile'],
  ['yarn.lock', 'corepack enable && yarn install'],
  ['package-lock.json', 'npm ci'],
] as const;
/** GitHub's runners have these toolchains. */
const BUILDS = [
  ['go.mod', 'go build -o . ./...'],
  ['Cargo.toml', 'cargo build --release'],
  ['requirements.txt', 'python3 -m pip install -r requirements.txt'],
] as const;

const names = z.record(z.string(), z.unknown()).optional();
const manifestSchema = z.object({ scripts: names, dependencies: names, devDependencies: names });

/** The project's package.json; empty if it is missing or unreadable. */
export function manifestOf(root: string): z.output<typeof manifestSchema> {
  try {
    return manifestSchema.parse(JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8').trim()));
  } catch {
    return {};
  }
}

export function installCommands(root: string, targets: readonly Target[], network?: string): string[] {
  const applies = ([file]: readonly [string, string]): boolean => existsSync(path.join(root, file));
  const install = PACKAGE_MANAGERS.find(applies)?.[1] ?? 'npm install';
  const systems = targets.flatMap(({ system }) => system ?? []);
  if (systems.length === 0) return [install];
  const sourceOf = (file: string): string[] =>
    partsOf(path.resolve(root, file)).map((part) => readFileSync(part, 'utf8'));
  const text = systems.flatMap((system) => (isFileName(system) ? sourceOf(system) : `'${system}'`)).join('\n');
  const servers = SERVERS.filter(([programs]) => new RegExp(`['"\`/](${programs})['"\` ]`).test(text));
  const hasNamespaces = network === 'namespaces';
  const packages = [...servers.map(([, name]) => name), ...FAULT_PACKAGES, ...(hasNamespaces ? ['nftables'] : [])];
  return [
    `sudo apt-get update && sudo apt-get install -y ${packages.join(' ')}`,
    ...(hasNamespaces ? ['sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0'] : []),
    install,
    ...(manifestOf(root).scripts?.build === undefined ? [] : ['npm run build']),
    ...BUILDS.filter(applies).map(([, command]) => command),
  ];
}

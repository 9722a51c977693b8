/**
 * The Linux namespaces in which a trial with `network: namespaces` runs on processes. Its process controls them without
 * privileges on the machine. Files and processes stay shared.
 */

import { spawnSync } from 'node:child_process';
import { hostname } from 'node:os';
import { whyPlatformLacks } from '../platform.ts';

const MACHINE_NAME_VARIABLE = 'ORDEAL_MACHINE_NAME';
const TOOLS = ['unshare', 'nsenter', 'setpriv', 'mount', 'hostname', 'ip', 'nft'];

/** Why this machine cannot create a private network; null if it can. */
export function whyNoPrivateNetwork(): string | null {
  const reason = whyPlatformLacks('namespaces');
  if (reason !== null) return `a network namespace is not possible here: ${reason}`;
  const { prefix, env } = planPrivateNetwork();
  const missing = TOOLS.filter((tool) => spawnSync(tool, ['--version'], { env }).error !== undefined);
  if (missing.length > 0)
    return `network namespaces need ${missing.join(' and ')}: on Debian, apt-get install util-linux iproute2 nftables`;
  // A kernel may let anybody make a namespace and then allow nothing inside.
  const [unshare, ...args] = prefix;
  const attempt = spawnSync(unshare, [...args, 'ip', 'link', 'add', 'name', 'probe', 'type', 'bridge'], { env });
  if (attempt.status === 0) return null;
  return (
    `this machine does not allow network namespaces (${String(attempt.stderr).trim()}): on Ubuntu, allow them with ` +
    '"sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0"; a container must be privileged'
  );
}

const isRoot = (): boolean => process.getuid?.() === 0;

/** The prefix and the environment that start a program with its own network, mounts and host name. */
export function planPrivateNetwork() {
  // Root needs no user namespace. Other users keep their id in theirs, because some servers refuse to run as root.
  const asUser = isRoot() ? [] : ['--map-current-user', '--keep-caps'];
  const env: NodeJS.ProcessEnv = {
    ...process.env,
    // `ip` and `nft` are installed in sbin, which is not on an ordinary user's PATH.
    PATH: `${process.env.PATH ?? '/usr/bin:/bin'}:/usr/local/sbin:/usr/sbin:/sbin`,
    [MACHINE_NAME_VARIABLE]: readMachineName(),
  };
  return { prefix: ['unshare', ...asUser, '--net', '--mount', '--uts', '--'] as const, env };
}

/** The machine's host name, even in a private network, where this process has another one. */
export const readMachineName = (): string => process.env[MACHINE_NAME_VARIABLE] ?? hostname();

/** The paths of the namespaces that make a host. */
export interface HostNamespaces {
  readonly net: string;
  readonly uts: string;
}

/**
 * The prefix that runs a command on such a host, with no more privileges than its user has. It does not fork an extra
 * process.
 */
export function buildNsenterPrefix({ net, uts }: HostNamespaces): readonly string[] {
  const dropPrivileges = isRoot() ? [] : ['setpriv', '--inh-caps=-all', '--ambient-caps=-all'];
  return ['nsenter', `--net=${net}`, `--uts=${uts}`, ...dropPrivileges];
}

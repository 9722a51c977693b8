/**
 * Re-runs the program in its own network namespace, which it controls without host privileges. Files and processes stay
 * shared.
 */

import { spawn, spawnSync } from 'node:child_process';
import { constants } from 'node:os';
import { whyPlatformLacks } from '../platform.ts';
import { endWithParent } from './end-with-parent.ts';

const INSIDE_VARIABLE = 'ORDEAL_PRIVATE_NETWORK';
const TOOLS = ['unshare', 'nsenter', 'setpriv', 'ip', 'nft'];

/** Whether this process runs inside the namespace. */
export function hasPrivateNetwork(): boolean {
  return process.env[INSIDE_VARIABLE] === '1';
}

/** Why this machine cannot create a private network; null if it can. */
export function whyNoPrivateNetwork(): string | null {
  const reason = whyPlatformLacks('namespaces');
  if (reason !== null) return `a network namespace is not possible here: ${reason}`;
  const missing = TOOLS.filter((tool) => spawnSync(tool, ['--version'], { env: buildToolEnv() }).error !== undefined);
  if (missing.length > 0)
    return `network namespaces need ${missing.join(' and ')}: on Debian, apt-get install util-linux iproute2 nftables`;
  // A kernel may let anybody make a namespace and then allow nothing inside.
  const attempt = spawnSync(
    'unshare',
    [...buildUnshareArgs(), 'ip', 'link', 'add', 'name', 'probe', 'type', 'bridge'],
    {
      env: buildToolEnv(),
    },
  );
  if (attempt.status === 0) return null;
  return (
    `this machine does not allow network namespaces (${String(attempt.stderr).trim()}): on Ubuntu, allow them with ` +
    '"sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0"; a container must be privileged'
  );
}

/**
 * Re-runs this program with the same arguments in a private network and resolves to its exit code. In the inner process
 * it resolves to null: that process continues, and exits when the outer one does.
 */
export async function enterPrivateNetwork(): Promise<number | null> {
  if (hasPrivateNetwork()) {
    endWithParent();
    return null;
  }
  const command = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const inner = spawn('unshare', [...buildUnshareArgs(), ...command], {
    stdio: 'inherit',
    env: { ...buildToolEnv(), [INSIDE_VARIABLE]: '1' },
  });
  // Ctrl-C reaches both processes; the inner one handles it.
  process.on('SIGINT', () => {});
  for (const signal of ['SIGTERM', 'SIGHUP'] as const) process.on(signal, () => inner.kill(signal));
  return new Promise((resolve, reject) => {
    inner.on('error', reject);
    inner.on('exit', (code, signal) => resolve(code ?? 128 + constants.signals[signal as NodeJS.Signals]));
  });
}

/** `ip` and `nft` are installed in sbin, which is not on an ordinary user's PATH. */
function buildToolEnv(): NodeJS.ProcessEnv {
  return { ...process.env, PATH: `${process.env.PATH ?? '/usr/bin:/bin'}:/usr/local/sbin:/usr/sbin:/sbin` };
}

const isRoot = (): boolean => process.getuid?.() === 0;

/** Root needs no user namespace. Other users keep their id in theirs, because some servers refuse to run as root. */
function buildUnshareArgs(): readonly string[] {
  return [...(isRoot() ? [] : ['--map-current-user', '--keep-caps']), '--net', '--mount', '--'];
}

/**
 * The prefix that runs a command in a network namespace, with no more privileges than its user has. It does not fork an
 * extra process.
 */
export function buildNsenterPrefix(path: string): readonly string[] {
  return ['nsenter', `--net=${path}`, ...(isRoot() ? [] : ['setpriv', '--inh-caps=-all', '--ambient-caps=-all'])];
}

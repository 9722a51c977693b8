/**
 * Re-runs the program in its own network namespace, which it controls without host privileges. Files and processes stay
 * shared.
 */

import { spawn, spawnSync } from 'node:child_process';
import { constants } from 'node:os';
import { refusalOfPlatform } from '../platform.ts';
import { endWithParent } from './end-with-parent.ts';

const INSIDE = 'ORDEAL_PRIVATE_NETWORK';
const TOOLS = ['unshare', 'nsenter', 'setpriv', 'ip', 'nft'];

/** Whether this process runs inside the namespace. */
export function hasPrivateNetwork(): boolean {
  return process.env[INSIDE] === '1';
}

/** Why this machine cannot create a private network; null if it can. */
export function refusalOfPrivateNetwork(): string | null {
  const refusal = refusalOfPlatform('namespaces');
  if (refusal !== null) return `a network namespace is not possible here: ${refusal}`;
  const missing = TOOLS.filter((tool) => spawnSync(tool, ['--version'], { env: environment() }).error !== undefined);
  if (missing.length > 0)
    return `network namespaces need ${missing.join(' and ')}: on Debian, apt-get install util-linux iproute2 nftables`;
  // A kernel may let anybody make a namespace and then allow nothing inside.
  const tried = spawnSync('unshare', [...options(), 'ip', 'link', 'add', 'name', 'probe', 'type', 'bridge'], {
    env: environment(),
  });
  if (tried.status === 0) return null;
  return (
    `this machine does not allow network namespaces (${String(tried.stderr).trim()}): on Ubuntu, allow them with ` +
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
  const inner = spawn('unshare', [...options(), ...command], {
    stdio: 'inherit',
    env: { ...environment(), [INSIDE]: '1' },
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
function environment(): NodeJS.ProcessEnv {
  return { ...process.env, PATH: `${process.env.PATH ?? '/usr/bin:/bin'}:/usr/local/sbin:/usr/sbin:/sbin` };
}

const isRoot = (): boolean => process.getuid?.() === 0;

/** Root needs no user namespace. Other users keep their id in theirs, because some servers refuse to run as root. */
function options(): readonly string[] {
  return [...(isRoot() ? [] : ['--map-current-user', '--keep-caps']), '--net', '--mount', '--'];
}

/**
 * The prefix that runs a command in a network namespace, with no more privileges than its user has. It does not fork an
 * extra process.
 */
export function inNamespace(path: string): readonly string[] {
  return ['nsenter', `--net=${path}`, ...(isRoot() ? [] : ['setpriv', '--inh-caps=-all', '--ambient-caps=-all'])];
}

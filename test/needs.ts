/**
 * Every reason to skip a test: `it.skipIf(lacks('redis-server', 'mount'))`. Tests install nothing. In CI a
 * skip fails, unless its reason is a trait of the machine that no setup can change.
 */

import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync, rmSync } from 'node:fs';
import { machine, networkInterfaces, tmpdir } from 'node:os';
import { expect, it } from 'vitest';
import { ensureCacheFolder } from '../runtime/c-compiler.ts';
import { whyNoPrivateNetwork } from '../runtime/process/private-network.ts';
import { findProgram } from '../systems/installed-server.ts';
import { requirePostgresBinFolder } from '../systems/sql/postgres-server.ts';
import { whyCannotMount } from '../world/processes/disk/mount.ts';
import { whyNoFakeClock } from '../world/processes/machine/clock/library.ts';
import { findDenyingProfile } from '../world/processes/supervisor/apparmor.ts';
import { ensureTracerBuilt } from '../world/simulator/programs/build.ts';
import { createTracerFolder } from '../world/simulator/programs/folder.ts';
import { findUnhiddenKind } from '../world/simulator/programs/instructions.ts';
import { whyNoSimulator } from '../world/simulator/programs/site.ts';
import { CONFINED, MISSING, SKIPPING } from './closing-notes.ts';
import { installedChromium } from './reports/chromium.ts';

export const JEMALLOC = `/usr/lib/${machine()}-linux-gnu/libjemalloc.so.2`;

export const outerAddress = (): string =>
  Object.values(networkInterfaces())
    .flat()
    .find((one) => one?.family === 'IPv4' && !one.internal)?.address ?? '';
/** With a callback, `bind` would swallow its error. */
const BINDS_DNS_PORT = "dgram.createSocket('udp4').on('listening', process.exit).bind(53, '127.0.0.77')";

/** scripts/install-servers.sh knows the Debian package of each. */
export type Program =
  | ('etcd' | 'redis-server' | 'postgres' | 'mariadbd' | 'nats-server' | 'patroni')
  | ('etcdctl' | 'zookeeper' | 'kazoo' | 'nginx')
  | ('cc' | 'c++' | 'musl-gcc' | 'go' | 'javac' | 'perl' | 'python3' | 'ruby' | 'rustc')
  | ('bash' | 'gdb' | 'git' | 'jq' | 'openssl')
  | ('chromium' | 'firefox-esr' | 'fusermount3' | 'ip' | 'jemalloc' | 'lsof' | 'nft');

interface Ability {
  readonly needs?: readonly (Program | 'linux')[];
  /** Why this machine lacks the ability although it has what that needs; null if it has it. */
  refusal(): string | null;
}

const unless = (isPossible: boolean, reason: string): string | null => (isPossible ? null : reason);

function writesDirectly(): boolean {
  const folder = createTracerFolder();
  const { status } = spawnSync('dd', ['count=0', 'oflag=direct', `of=${folder}/file`]);
  rmSync(folder, { recursive: true });
  return status === 0;
}

const ABILITIES = {
  linux: { refusal: () => unless(process.platform === 'linux', 'this is not Linux') },
  mount: { needs: ['linux', 'fusermount3', 'python3'], refusal: whyCannotMount },
  faketime: { needs: ['linux', 'cc'], refusal: whyNoFakeClock },
  namespaces: { needs: ['linux', 'ip', 'nft'], refusal: whyNoPrivateNetwork },
  'user-namespaces': {
    needs: ['linux'],
    refusal: () => unless(spawnSync('unshare', ['--user', 'true']).status === 0, '"unshare --user" is not allowed'),
  },
  'small-disk': {
    needs: ['linux'],
    refusal: () =>
      unless(
        spawnSync('unshare', ['-rm', 'mount', '-t', 'tmpfs', 'tmpfs', tmpdir()]).status === 0,
        'a tmpfs cannot be mounted under "unshare -rm"',
      ),
  },
  clone: {
    needs: ['git'],
    refusal: () => unless(existsSync(new URL('../.git', import.meta.url)), 'this copy of Ordeal is not a git clone'),
  },
  x64: { refusal: () => unless(process.arch === 'x64', 'this is not x86-64') },
  'hidden-random': {
    needs: ['linux', 'cc'],
    refusal: () => unless(findUnhiddenKind() !== 'random', 'the processor cannot trap CPUID'),
  },
  'hidden-counter': {
    needs: ['linux', 'cc'],
    refusal: () => unless(findUnhiddenKind() !== 'counter', 'the kernel cannot trap the counter'),
  },
  'outer-address': { refusal: () => unless(outerAddress() !== '', 'this machine has only loopback') },
  'dns-port': {
    needs: ['linux'],
    refusal: () => unless(spawnSync(process.execPath, ['-e', BINDS_DNS_PORT]).status === 0, 'port 53 cannot be bound'),
  },
  ipv6: { refusal: () => unless(existsSync('/proc/net/if_inet6'), 'the kernel has no IPv6') },
  'direct-writes': {
    needs: ['linux'],
    refusal: () => unless(writesDirectly(), "the simulator's folder does not take O_DIRECT"),
  },
  '/dev/full': { refusal: () => unless(existsSync('/dev/full'), 'there is no such device') },
} satisfies { readonly [name: string]: Ability };

export type Need = Program | keyof typeof ABILITIES;

/** The processor, the kernel's build and the host's network decide these, so CI may lack them too. */
const MACHINE_TRAITS: readonly string[] = [
  'x64',
  'hidden-random',
  'hidden-counter',
  'outer-address',
  'dns-port',
  'ipv6',
  'direct-writes',
] satisfies Need[];

/** Call it where tests are defined, not inside one: in CI it adds a failing test for what is missing. */
export function lacks(...needs: readonly Need[]): boolean {
  return needs.some((need) => (isAbility(need) ? lacksAbility(need, ABILITIES[need]) : lacksProgram(need)));
}

/** Whether this machine cannot run programs in the simulator. */
export async function lacksPtrace(): Promise<boolean> {
  if (lacks('linux', 'cc')) return true;
  compileTracerOnce();
  return skips('ptrace', await whyNoSimulator());
}

/** Other workers wait instead of compiling it too. Throws if it does not compile, which is no reason to skip. */
function compileTracerOnce(): void {
  const lock = openSync(ensureCacheFolder('tracer'), 'r');
  try {
    // The lock belongs to the open folder, so it outlasts this command.
    spawnSync('flock', ['0'], { stdio: [lock] });
    ensureTracerBuilt();
  } finally {
    closeSync(lock);
  }
}

const isAbility = (need: Need): need is keyof typeof ABILITIES => need in ABILITIES;

function lacksAbility(name: string, { needs = [], refusal }: Ability): boolean {
  return lacks(...needs) || skips(name, refusal());
}

function lacksProgram(program: Program): boolean {
  const reason = isInstalled(program) ? unless(program !== 'mariadbd' || !isMariaDbConfined(), CONFINED) : MISSING;
  return skips(program, reason);
}

/** Whether MariaDB has an AppArmor profile that lacks the rule of scripts/install-servers.sh. */
function isMariaDbConfined(): boolean {
  if (findDenyingProfile(['mariadbd'], ['permission denied']) !== 'mariadbd') return false;
  const additions = '/etc/apparmor.d/local/mariadbd';
  const temporary = process.env.ORDEAL_TEST_OUTER_TMPDIR ?? tmpdir();
  return !existsSync(additions) || !readFileSync(additions, 'utf8').includes(`${temporary}/ordeal*/`);
}

function isInstalled(program: Program): boolean {
  if (program === 'chromium') return installedChromium() !== undefined;
  if (program === 'jemalloc') return existsSync(JEMALLOC);
  if (program === 'zookeeper') return existsSync('/usr/share/java/zookeeper.jar');
  if (program === 'kazoo') return existsSync('/usr/lib/python3/dist-packages/kazoo');
  if (program !== 'postgres') return findProgram(program) !== null;
  try {
    return requirePostgresBinFolder() !== '';
  } catch {
    return false;
  }
}

function skips(need: string, reason: string | null): boolean {
  if (reason === null) return false;
  console.warn(`${SKIPPING}${need}: ${reason}`);
  if (process.env.ORDEAL_TEST_FAIL_ON_SKIP === '1' && !MACHINE_TRAITS.includes(need))
    it(`needs ${need}`, () => expect.fail(reason));
  return true;
}

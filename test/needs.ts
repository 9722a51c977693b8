/**
 * Every reason to skip a test: `it.skipIf(lacks('redis-server', 'mount'))`. A missing program is installed if possible. If it is still
 * missing, the test is skipped, and CI fails. What the machine cannot do is skipped in CI too.
 */

import { spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { machine, networkInterfaces } from 'node:os';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { refusalOfPrivateNetwork } from '../runtime/private-network.ts';
import { findProgram } from '../systems/installed-server.ts';
import { postgresPrograms } from '../systems/sql/postgres-server.ts';
import { refusalOfMount } from '../world/processes/disk/mount.ts';
import { refusalOfFakeClock } from '../world/processes/machine/clock/library.ts';
import { newFolder } from '../world/simulator/programs/folder.ts';
import { unhiddenKind } from '../world/simulator/programs/instructions.ts';
import { refusalOfSimulator } from '../world/simulator/programs/site.ts';

export const JEMALLOC = `/usr/lib/${machine()}-linux-gnu/libjemalloc.so.2`;

export const outerAddress = (): string =>
  Object.values(networkInterfaces())
    .flat()
    .find((one) => one?.family === 'IPv4' && !one.internal)?.address ?? '';
const BINDS_DNS_PORT = "dgram.createSocket('udp4').bind(53, '127.0.0.77', process.exit)";

/** scripts/install-servers.sh knows the Debian package of each. */
export type Program =
  | ('etcd' | 'redis-server' | 'postgres' | 'mariadbd' | 'nats-server' | 'patroni')
  | ('etcdctl' | 'zookeeper' | 'kazoo')
  | ('cc' | 'c++' | 'go' | 'javac' | 'perl' | 'python3' | 'ruby')
  | ('fusermount3' | 'ip' | 'jemalloc' | 'lsof' | 'nft');

interface Ability {
  readonly programs?: readonly Program[];
  /** Why this machine lacks the ability although it has the programs; null if it has it. */
  refusal(): string | null;
}

const unless = (isPossible: boolean, reason: string): string | null => (isPossible ? null : reason);

function writesDirectly(): boolean {
  const folder = newFolder();
  const { status } = spawnSync('dd', ['count=0', 'oflag=direct', `of=${folder}/file`]);
  rmSync(folder, { recursive: true });
  return status === 0;
}

const ABILITIES = {
  linux: { refusal: () => unless(process.platform === 'linux', 'this is not Linux') },
  mount: { programs: ['fusermount3', 'python3'], refusal: refusalOfMount },
  faketime: { programs: ['cc'], refusal: refusalOfFakeClock },
  namespaces: { programs: ['ip', 'nft'], refusal: refusalOfPrivateNetwork },
  'user-namespaces': {
    refusal: () => unless(spawnSync('unshare', ['--user', 'true']).status === 0, '"unshare --user" is not allowed'),
  },
  x64: { refusal: () => unless(process.arch === 'x64', 'this is not x86-64') },
  'hidden-random': { refusal: () => unless(unhiddenKind() !== 'random', 'the processor cannot trap CPUID') },
  'hidden-counter': { refusal: () => unless(unhiddenKind() !== 'counter', 'the kernel cannot trap the counter') },
  'outer-address': { refusal: () => unless(outerAddress() !== '', 'this machine has only loopback') },
  'dns-port': {
    refusal: () => unless(spawnSync(process.execPath, ['-e', BINDS_DNS_PORT]).status === 0, 'port 53 cannot be bound'),
  },
  ipv6: { refusal: () => unless(existsSync('/proc/net/if_inet6'), 'the kernel has no IPv6') },
  'direct-writes': { refusal: () => unless(writesDirectly(), "the simulator's folder does not take O_DIRECT") },
  '/dev/full': { refusal: () => unless(existsSync('/dev/full'), 'there is no such device') },
} satisfies { readonly [name: string]: Ability };

export type Need = Program | keyof typeof ABILITIES;

/** Call it where tests are defined, not inside one: in CI it adds a failing test for a missing program. */
export function lacks(...needs: readonly Need[]): boolean {
  return needs.some((need) => (isAbility(need) ? lacksAbility(need, ABILITIES[need]) : lacksProgram(need)));
}

/** Whether this machine cannot run programs in the simulator. */
export async function lacksPtrace(): Promise<boolean> {
  return lacks('linux', 'cc') || skips('ptrace', await refusalOfSimulator());
}

const isAbility = (need: Need): need is keyof typeof ABILITIES => need in ABILITIES;

function lacksAbility(name: string, { programs = [], refusal }: Ability): boolean {
  return lacks(...programs) || skips(name, refusal());
}

const INSTALL = fileURLToPath(new URL('../scripts/install-servers.sh', import.meta.url));
const tried = new Set<Program>();

function lacksProgram(program: Program): boolean {
  if (!isInstalled(program) && !tried.has(program)) {
    tried.add(program);
    spawnSync('bash', [INSTALL, program], { stdio: ['ignore', 2, 2] });
  }
  if (isInstalled(program)) return false;
  const reason = `${program} is not installed, and scripts/install-servers.sh could not install it`;
  if (process.env.ORDEAL_TEST_REQUIRE_SERVERS === '1') it(`needs ${program}`, () => expect.fail(reason));
  return skips(program, reason);
}

function isInstalled(program: Program): boolean {
  if (program === 'jemalloc') return existsSync(JEMALLOC);
  if (program === 'zookeeper') return existsSync('/usr/share/java/zookeeper.jar');
  if (program === 'kazoo') return existsSync('/usr/lib/python3/dist-packages/kazoo');
  if (program !== 'postgres') return findProgram(program) !== null;
  try {
    return postgresPrograms() !== '';
  } catch {
    return false;
  }
}

function skips(need: string, reason: string | null): boolean {
  if (reason !== null) console.warn(`skipping the tests that need ${need}: ${reason}`);
  return reason !== null;
}

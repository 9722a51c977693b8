/**
 * Makes the names of a trial's hosts resolve, and no others. It mounts its own files over those that resolvers read.
 * The nodes share the trial's mount namespace, so they see the same files, and the machine sees none of them.
 */

import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createTemporaryFolder } from '../../../runtime/temporary-folder.ts';
import { CLIENTS_HOST, listHostEntries, NSSWITCH_HOSTS } from '../../hosts.ts';
import type { NodeId } from '../../world.ts';

/** A Unix socket reaches beyond a network namespace, so these daemons would answer with the machine's names. */
const RESOLVER_SOCKETS = ['/var/run/nscd/socket', '/run/systemd/resolve/io.systemd.Resolve'];
/** For resolvers that ask DNS regardless of nsswitch.conf. Nothing listens there, and only musl waits nonetheless. */
const RESOLV_CONF = 'nameserver 127.0.0.1\noptions timeout:1 attempts:1\n';
const IPV6_LOOPBACK = /^[ \t]*::1[ \t].*$/gm;

/** A shell command. `hostname` refuses an underscore, which the name of a role may have. */
export const buildSetHostNameCommand = (name: string): string =>
  name.includes('_') ? `python3 -ISc 'import socket; socket.sethostname("${name}")'` : `hostname ${name}`;

/**
 * Makes this process the host of the clients. Call it only in a process that `planPrivateNetwork` has started, and
 * before the user's code runs, because resolvers keep what they have read.
 */
export function setUpHostNames(nodes: readonly NodeId[]): void {
  run('sh', ['-c', buildSetHostNameCommand(CLIENTS_HOST.name)]);
  process.env.HOSTNAME = CLIENTS_HOST.name;
  replaceFile('/etc/hosts', (text) => `${[...listHostEntries(nodes), ...listIpv6Loopback(text)].join('\n')}\n`);
  for (const path of ['/etc/nsswitch.conf', '/usr/etc/nsswitch.conf'].filter(existsSync))
    replaceFile(path, (text) => `${text.replace(/^[ \t]*hosts[ \t]*:.*$/gm, '')}\n${NSSWITCH_HOSTS}\n`);
  if (existsSync('/etc/resolv.conf')) replaceFile('/etc/resolv.conf', () => RESOLV_CONF);
  // This file gives each reader the name of its own host.
  if (existsSync('/etc/hostname')) mountOver('/etc/hostname', '/proc/sys/kernel/hostname');
  for (const socket of RESOLVER_SOCKETS.filter(existsSync)) mountOver(socket, '/dev/null');
}

/** The entries of the machine's hosts file for ::1, with only its usual names. */
function listIpv6Loopback(hostsFile: string): string[] {
  const names = (hostsFile.match(IPV6_LOOPBACK) ?? [])
    .flatMap((line) => line.replace(/#.*/, '').split(/\s+/))
    .filter((name) => /localhost|loopback/.test(name));
  return names.length === 0 ? [] : [`::1 ${names.join(' ')}`];
}

/** The mount keeps the new text alive after its temporary file is deleted. */
function replaceFile(path: string, rewrite: (text: string) => string): void {
  using folder = createTemporaryFolder();
  const file = join(folder.path, 'file');
  writeFileSync(file, rewrite(readFileSync(path, 'utf8')));
  // Servers that root starts often switch to another user.
  chmodSync(file, 0o444);
  mountOver(path, file);
}

/** If `path` is a symbolic link, this covers the file that it leads to. */
const mountOver = (path: string, source: string): void => run('mount', ['--no-mtab', '--bind', source, path]);

function run(program: string, args: readonly string[]): void {
  const { status, error, stderr } = spawnSync(program, args, { encoding: 'utf8' });
  if (status !== 0)
    throw new Error(`the trial's host names cannot be set up: ${error?.message ?? stderr.trim().split('\n')[0]}`);
}

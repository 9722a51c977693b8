/**
 * Makes etcd take and send snapshots often. By default, no trial is long enough for one. The settings are variables
 * because a version that lacks a setting ignores its variable, but refuses its flag.
 */

import { spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { findProgram, unsetVariables } from '../installed-server.ts';

type Options = { readonly [name: string]: string | number | boolean };

/** Users cannot set it, and specs do not store it, because it follows from the installed etcd. */
const EXPERIMENTAL_OPTION = 'experimental-catch-up';
const VERSION_TIMEOUT_MS = 30_000;
/** These are meant for the user's own etcd. */
export const USER_VARIABLES = /^ETCD_(?!UNSUPPORTED_ARCH)/;

/** etcd 3.6 refuses to start with both names of the second setting. 3.4 has neither. */
export function buildSnapshotVariables(options: Options): { readonly [name: string]: string } {
  const prefix = options[EXPERIMENTAL_OPTION] === true ? 'ETCD_EXPERIMENTAL' : 'ETCD';
  return { ETCD_SNAPSHOT_COUNT: '100', [`${prefix}_SNAPSHOT_CATCHUP_ENTRIES`]: '10' };
}

/** Takes the output of `etcd --version`. Only 3.5 needs the experimental name, which it has from 3.5.14 on. */
export function chooseSnapshotOptions(versionOutput: string): Options {
  const patch = /^etcd Version: 3\.5\.(\d+)/m.exec(versionOutput)?.[1];
  return Number(patch) >= 14 ? { [EXPERIMENTAL_OPTION]: true } : {};
}

/** Asking blocks the thread, on which other trials may run in real time. */
const versionOutputs = new Map<string, string>();

/** If etcd is missing or does not run, the start of its first node says so. */
export function detectSnapshotOptions({ url }: Options): Options {
  const program = url ? null : findProgram('etcd');
  if (program === null) return {};
  const key = `${program} ${statSync(program).ctimeMs}`;
  const env = { ...process.env, ...unsetVariables(USER_VARIABLES) };
  const output =
    versionOutputs.get(key) ||
    (spawnSync(program, ['--version'], { encoding: 'utf8', env, timeout: VERSION_TIMEOUT_MS }).stdout ?? '');
  versionOutputs.set(key, output);
  return chooseSnapshotOptions(output);
}

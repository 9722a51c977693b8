/**
 * The `--allow*` flags of `worker`, `serve` and `corpus run`. Queued jobs, HTTP requests and corpus entries can name
 * code to run, so they may only use files that the configuration or one of these flags names.
 */

import { Option } from 'commander';
import { CONFIG_FILE } from '../../trial/project/root.ts';
import type { FileRole } from '../../trial/spec/definitions.ts';

/** `Files` is a list where the flags can be repeated. */
export interface AllowFlags<Files = string> {
  readonly allow?: Files;
  readonly allowNode?: string;
  readonly allowWorkload?: Files;
  readonly allowModel?: Files;
}

export const allowFlagOf = (role: FileRole): string => (role === 'system' ? '--allow' : `--allow-${role}`);

/** `users` is who may use the file, such as "jobs". */
export function createAllowOption(role: FileRole, users: string, helpSuffix = ''): Option {
  const [placeholder, noun] = role === 'node' ? ['<program>', 'Maelstrom node'] : ['<file>', `${role} file`];
  const besides = role === 'system' ? `, besides those in ${CONFIG_FILE}` : '';
  return new Option(`${allowFlagOf(role)} ${placeholder}`, `a ${noun} that ${users} may use${besides}${helpSuffix}`);
}

export function groupAllowedByRole<Files>({ allow, allowNode, allowWorkload, allowModel }: AllowFlags<Files>) {
  return { system: allow, node: allowNode, workload: allowWorkload, model: allowModel };
}

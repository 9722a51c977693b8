/** Jobs, requests and corpus entries may only use files that the configuration or one of these flags names. */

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
export function allowOption(role: FileRole, users: string, more = ''): Option {
  const [value, what] = role === 'node' ? ['<program>', 'Maelstrom node'] : ['<file>', `${role} file`];
  const besides = role === 'system' ? `, besides those in ${CONFIG_FILE}` : '';
  return new Option(`${allowFlagOf(role)} ${value}`, `a ${what} that ${users} may use${besides}${more}`);
}

export function allowedByRole<Files>({ allow, allowNode, allowWorkload, allowModel }: AllowFlags<Files>) {
  return { system: allow, node: allowNode, workload: allowWorkload, model: allowModel };
}

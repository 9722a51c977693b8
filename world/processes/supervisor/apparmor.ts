/**
 * Finds the AppArmor profile that may have denied a program its files. Only root can ask the kernel, so this reads the
 * profiles' folder.
 */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { readTextOrEmpty } from '../../../runtime/optional-files.ts';

const ENABLED = '/sys/module/apparmor/parameters/enabled';
const PROFILES = '/etc/apparmor.d';
const DENIED = /permission denied|EACCES|(?:errcode|errno|error number):? 13\b/i;

/**
 * The profile's file name; null if nothing was denied, or no program in the command is confined. A shell's arguments
 * count too.
 */
export function findDenyingProfile(command: readonly string[], output: readonly string[]): string | null {
  if (!output.some((line) => DENIED.test(line)) || readTextOrEmpty(ENABLED).trim() !== 'Y') return null;
  const programs = command.map((arg) => path.basename(arg));
  return programs.flatMap((name) => [name, `usr.sbin.${name}`, `usr.bin.${name}`]).find(isEnforced) ?? null;
}

/** Packages also ship profiles that hold only comments, or that only give a program a name. */
function isEnforced(name: string): boolean {
  const rules = readTextOrEmpty(`${PROFILES}/${name}`).replace(/#.*/g, '');
  const isLenient = /flags\s*=\s*\([^)]*(?:complain|unconfined)/.test(rules);
  return rules.includes('{') && !isLenient && !existsSync(`${PROFILES}/disable/${name}`);
}

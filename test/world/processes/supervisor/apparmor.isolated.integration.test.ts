/**
 * A start that AppArmor may have denied names the profile. The machine's AppArmor files are replaced, because few
 * machines have them.
 */

import { expect, it, vi } from 'vitest';
import { startSystem } from '../../../../trial/start-system.ts';
import { findDenyingProfile } from '../../../../world/processes/supervisor/apparmor.ts';
import { scratchDirectory } from '../../../history/scratch.ts';
import { addSystem, ownSpec } from '../../../own-definitions.ts';

const machine = vi.hoisted(() => ({ files: {} as Record<string, string> }));
vi.mock('node:fs', async (original) => {
  const fs = await original<typeof import('node:fs')>();
  const isOurs = (file: unknown): file is string => /^\/(etc|sys\/module)\/apparmor/.test(String(file));
  return {
    ...fs,
    existsSync: (file: string) => (isOurs(file) ? file in machine.files : fs.existsSync(file)),
    readFileSync: (file: string, encoding: 'utf8') =>
      isOurs(file) ? (machine.files[file] ?? '') : fs.readFileSync(file, encoding),
  };
});

const ENABLED = '/sys/module/apparmor/parameters/enabled';
const PROFILE = '/etc/apparmor.d/mariadbd';
const CONFINED = { [ENABLED]: 'Y\n', [PROFILE]: 'profile mariadbd /usr/sbin/mariadbd {\n}\n' };
const DENIED = 'cannot create a file (Errcode: 13 "Permission denied")';

it('a denied start says where to allow the folder', async () => {
  machine.files = CONFINED;
  const command = () => ['sh', '-c', 'echo "$1" >&2; exit 1', '/usr/sbin/mariadbd', DENIED];
  const system = addSystem('confined', { name: 'confined', nodes: 1, command, client: () => ({}) }, '.');
  const quiet = { nodeEvent() {}, logLine() {}, message() {}, invariantBroken() {}, failure() {} };
  await expect(startSystem(ownSpec({ seed: 1, system }), scratchDirectory(), quiet)).rejects.toThrow(
    /AppArmor profile mariadbd.*\/etc\/apparmor.d\/local\/mariadbd.*Errcode: 13/,
  );
});

it.each([
  ['nothing was denied', {}, 'unknown option'],
  ['AppArmor is off', { [ENABLED]: 'N\n' }, DENIED],
  ['the profile holds only comments', { [PROFILE]: '# empty { on purpose }\n' }, DENIED],
  ['the profile only complains', { [PROFILE]: 'profile mariadbd flags=(attach_disconnected, complain) {\n}' }, DENIED],
  ['the profile is disabled', { '/etc/apparmor.d/disable/mariadbd': '' }, DENIED],
])('no profile is named if %s', (_, changes, line) => {
  machine.files = { ...CONFINED, ...changes };
  expect(findDenyingProfile(['mariadbd'], [line])).toBeNull();
});

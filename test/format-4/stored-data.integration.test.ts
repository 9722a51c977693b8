/** Systems in YAML, roles, client programs, simulated programs, hunts that continue, and every flag and export. */

import { fileURLToPath } from 'node:url';
import { beforeAll, expect, it } from 'vitest';
import * as checker from '../../checker/porcupine-ts/src/index.ts';
import * as ordeal from '../../index.ts';
import { lacks, lacksPtrace } from '../needs.ts';
import { type Asked, installOrdeal, listsIn, testFlags, testStoredData } from '../stored-format.ts';
import { COMMANDS } from './commands.ts';

const [noPython, noPtrace] = [lacks('python3'), await lacksPtrace()];
const isSimulated = ({ args }: Asked): boolean => args.includes('simulated.yaml') || args.includes('simulator');
const commands = COMMANDS.map((asked) => ({
  ...asked,
  lacksProgram: asked.waits === true && (noPython || (noPtrace && isSimulated(asked))),
}));

const data = fileURLToPath(new URL('data', import.meta.url));
const folder = testStoredData(data, commands, []);
beforeAll(() => installOrdeal(folder));
testFlags(data);

const ENTRIES: Record<string, object> = { ordeal, 'ordeal/checker': checker };

it.each(listsIn(data, 'exports.txt'))('%s has lost no export', (entry, names) => {
  expect(names.filter((name) => !(name in ENTRIES[entry]!))).toEqual([]);
});

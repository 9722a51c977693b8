/** Logs, a user's own faults and Raft, Maelstrom nodes, and every flag and export, which must keep working unchanged. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, it } from 'vitest';
import { commandsIn, programFor } from '../../cli/main.ts';
import * as ordeal from '../../index.ts';
import { installOrdeal, lines, testStoredData } from '../stored-format.ts';
import { COMMANDS, ROUTES } from './commands.ts';

const data = fileURLToPath(new URL('data', import.meta.url));
const folder = testStoredData(data, COMMANDS, ROUTES);
beforeAll(() => installOrdeal(folder));

const FLAGS = lines(readFileSync(join(data, 'flags.txt'), 'utf8')).map((line) => line.split(':') as [string, string]);

it.each(FLAGS.filter(([, flags]) => flags.trim() !== ''))('%s has lost no flag', async (name, flags) => {
  const commands = new Map(commandsIn(await programFor(name.split(' '), () => {}), 'ordeal'));
  // A flag may be hidden from the help, or be a second spelling of another.
  const accepted = commands.get(`ordeal ${name}`)?.options.flatMap(({ long, short }) => [long, short]);
  expect(flags.split(' ').filter((flag) => flag !== '' && !accepted?.includes(flag))).toEqual([]);
});

it('the library has lost no export', () => {
  const names = 'HistoryError NotDone OrdealError check checkFiles defineNode defineSystem readHistory record trial';
  expect(names.split(' ').filter((name) => !(name in ordeal))).toEqual([]);
});

/** Logs, a user's own faults and Raft, Maelstrom nodes, and every flag and export, which must keep working unchanged. */

import { fileURLToPath } from 'node:url';
import { beforeAll, expect, it } from 'vitest';
import * as ordeal from '../../index.ts';
import { installOrdeal, testFlags, testStoredData } from '../stored-format.ts';
import { COMMANDS, ROUTES } from './commands.ts';

const data = fileURLToPath(new URL('data', import.meta.url));
const folder = testStoredData(data, COMMANDS, ROUTES);
beforeAll(() => installOrdeal(folder));

testFlags(data);

it('the library has lost no export', () => {
  const names = 'HistoryError NotDone OrdealError check checkFiles defineNode defineSystem readHistory record trial';
  expect(names.split(' ').filter((name) => !(name in ordeal))).toEqual([]);
});

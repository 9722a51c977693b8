/** Stored trials of logs and of Maelstrom nodes, and every flag and export. */

import { expect, it } from 'vitest';
import * as ordeal from '../../../index.ts';
import { testFlags, testOpening } from '../stored-format.ts';
import { FORMAT } from './commands.ts';

testOpening(FORMAT);
testFlags(FORMAT.data);

it('the library has lost no export', () => {
  const names = 'HistoryError NotDone OrdealError check checkFiles defineNode defineSystem readHistory record trial';
  expect(names.split(' ').filter((name) => !(name in ordeal))).toEqual([]);
});

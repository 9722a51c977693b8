/** What version 0.4.0 stored, and its new flag. */

import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openBundle } from '../../../history/bundle/bundle.ts';
import { testFlags, testOpening } from '../stored-format.ts';
import { FORMAT } from './commands.ts';

testOpening(FORMAT);
testFlags(FORMAT.data);

it('a bundle keeps its crash sites, and the polls that were added at its end', () => {
  const bundle = openBundle(join(FORMAT.data, 'crash.ordeal'));
  onTestFinished(() => bundle.close());
  const { id } = bundle.getTrial('latest');
  expect(bundle.readFaults(id)).toMatchObject([
    { facts: { crashPoint: { site: 'answer after sync' } } },
    { facts: { crashPoint: { site: 'truncate manifest', unsynced: ['manifest'] } } },
  ]);
  const polls = bundle.readNodeEvents(id).filter(({ detail }) => detail?.addedAtEnd);
  expect(polls.map(({ at }) => at)).toEqual([822_951_984, 1_222_951_984, 2_022_951_984]);
});

/** A user's own faults and Raft, and Maelstrom nodes, which must keep working unchanged. */

import { beforeAll } from 'vitest';
import { installOrdeal, testRunning } from '../stored-format.ts';
import { FORMAT } from './commands.ts';

const folder = testRunning(FORMAT);
beforeAll(() => installOrdeal(folder));

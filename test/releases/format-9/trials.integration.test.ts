/** A spec of version 3, with disk errors and a final failover, keeps its trace. */

import { testRunning } from '../stored-format.ts';
import { FORMAT } from './commands.ts';

testRunning(FORMAT);

/** The trials, specs, corpus and configuration of version 0.1.0 still run, and its store is served. */

import { testRunning } from '../stored-format.ts';
import { FORMAT } from './commands.ts';

testRunning(FORMAT);

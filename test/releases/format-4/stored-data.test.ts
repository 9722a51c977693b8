/** Stored trials of systems in YAML, of roles and of simulated programs, and every flag and export. */

import { testExports, testFlags, testOpening } from '../stored-format.ts';
import { FORMAT } from './commands.ts';

testOpening(FORMAT);
testFlags(FORMAT.data);
testExports(FORMAT.data);

/** Stored trials of other systems than the built-in one, and histories in tables. */

import { testOpening } from '../stored-format.ts';
import { FORMAT } from './commands.ts';

testOpening(FORMAT);

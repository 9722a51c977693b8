/** What a project of version 0.3.0 stored, including datagrams, and that version's flags. */

import { testFlags, testOpening } from '../stored-format.ts';
import { FORMAT } from './commands.ts';

testOpening(FORMAT);
testFlags(FORMAT.data);

/** What version 0.2.0 stored, with its nodes' logs, and its flags, exports and keys of ordeal.yaml. */

import { testExports, testFlags, testKeys, testOpening } from '../stored-format.ts';
import { FORMAT } from './commands.ts';

const folder = testOpening(FORMAT);
testFlags(FORMAT.data);
testExports(FORMAT.data);
testKeys(folder);

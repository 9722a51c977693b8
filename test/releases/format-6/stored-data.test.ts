/** What version 0.3.0 stored, and its new flags and keys of ordeal.yaml. Its one trial needs only Node. */

import { testFlags, testKeys, testOpening, testRunning } from '../stored-format.ts';
import { FORMAT } from './commands.ts';

const folder = testOpening(FORMAT);
testRunning(FORMAT);
testFlags(FORMAT.data);
testKeys(folder);

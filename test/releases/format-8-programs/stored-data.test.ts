/** Bundles, a nightly run, histories of scans and watches, and the new keys and flags of version 0.5.0. */

import { testFlags, testOpening } from '../stored-format.ts';
import { FORMAT } from './commands.ts';

testOpening(FORMAT);
testFlags(FORMAT.data);

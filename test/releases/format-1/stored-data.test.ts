/** What version 0.1.0 stored: a store, bundles, histories and nights. */

import { testOpening } from '../stored-format.ts';
import { FORMAT } from './commands.ts';

testOpening(FORMAT);

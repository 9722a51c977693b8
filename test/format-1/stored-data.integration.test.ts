/** What version 0.1.0 stored: a store, bundles, a corpus, histories, nights, a configuration and a spec. */

import { fileURLToPath } from 'node:url';
import { testStoredData } from '../stored-format.ts';
import { commandsFor, ROUTES } from './commands.ts';

const data = fileURLToPath(new URL('data', import.meta.url));
testStoredData(data, commandsFor(data), ROUTES);

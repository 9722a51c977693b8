/** Stored specs of the built-in cluster still run, and stored results are served. */

import { describe } from 'vitest';
import { FORMATS } from './formats.ts';
import { testRunning } from './stored-format.ts';

const formats = Object.entries(FORMATS).filter(([, { running, routes }]) => running ?? routes);
describe.each(formats)('%s', (_, format) => testRunning(format));

/** Reads a text file that a user wrote. */

import { readFileSync } from 'node:fs';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/** The Encoding Standard's "decode": UTF-8, unless a byte order mark says UTF-16. The mark is left out. */
export const readTextFile = (file: string): string => legacyHookDecode(readFileSync(file));

/** The store as a system file, whose servers Ordeal starts. */

import { defineSystem } from 'ordeal';
import { thisCase } from '../store/this-case.ts';
import { client, jam } from './client-fields.ts';
import { plainFields, programOf, recoveryField, serverFields } from './plain-fields.ts';

export default defineSystem({
  ...plainFields(thisCase),
  ...recoveryField(thisCase),
  ...serverFields(thisCase),
  command: ({ id, port, options, peers }) => [
    ...programOf(thisCase, './server.mjs'),
    id,
    port,
    String(options.label),
    peers.join(),
  ],
  client,
  faults: { jam },
});

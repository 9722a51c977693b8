/** The store as a system file, whose servers Ordeal starts. */

import { defineSystem } from 'ordeal';
import { thisCase } from '../store/this-case.ts';
import { client, jam } from './client-fields.ts';
import { plainFields, programOf, recoveryField, serverFields } from './plain-fields.ts';

export default defineSystem({
  ...plainFields(thisCase),
  ...recoveryField(thisCase),
  ...serverFields(thisCase),
  command: (node) => [
    ...programOf(thisCase, './server.mjs'),
    node.id,
    node.port,
    String(node.options.label),
    thisCase.quirks.includes('independent') ? '' : node.peers.join(),
  ],
  client,
  faults: { jam },
});

/** Maps each anomaly of `isolation/` to the kind under which it is reported. */

import type { AnomalyName } from '../../isolation/src/index.ts';
import type { AnomalyKindName } from '../kinds.ts';

export const KIND_OF_ISOLATION_ANOMALY: { readonly [name in AnomalyName]: AnomalyKindName } = {
  'no-order': 'no-order',
  'garbage-read': 'never-written',
  'premature-read': 'from-the-future',
  'duplicate-elements': 'appended-twice',
  'incompatible-order': 'contradicting-reads',
  'disordered-appends': 'disordered-appends',
  G1a: 'aborted-read',
  'dirty-update': 'dirty-update',
  G1b: 'intermediate-read',
  'future-read': 'from-the-future',
  internal: 'internal-inconsistency',
  'lost-update': 'lost-update',
  G0: 'dirty-write',
  'G0-process': 'dirty-write',
  'G0-realtime': 'dirty-write',
  G1c: 'circular-reads',
  'G1c-process': 'from-the-future',
  'G1c-realtime': 'from-the-future',
  'G-single': 'read-skew',
  'G-single-process': 'stale-read',
  'G-single-realtime': 'stale-read',
  'G-nonadjacent': 'long-fork',
  'G-nonadjacent-process': 'long-fork',
  'G-nonadjacent-realtime': 'long-fork',
  'G2-item': 'write-skew',
  'G2-item-process': 'write-skew',
  'G2-item-realtime': 'write-skew',
};

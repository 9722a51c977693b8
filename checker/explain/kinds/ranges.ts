/** Anomalies in the answer for a range of keys as a whole. A wrong value of one key is an anomaly of registers. */

import { defineKind } from './kind.ts';

export const RANGE_KINDS = {
  'key-outside-range': defineKind({
    title: 'Key outside the range',
    meaning: 'A range holds the keys from its first up to its end, without the end itself. This answer has another.',
    roles: ['read'],
    sentence: ({ read }, { listed }) => `${read.call} returned ${listed}, which is outside that range`,
  }),
  'unsorted-range': defineKind({
    title: 'Keys out of order',
    meaning: 'The keys of a range come once each, in ascending order of their bytes.',
    roles: ['read'],
    sentence: ({ read }, { listed, previous }) =>
      `${read.call} returned ${listed} ${listed === previous ? 'twice' : `after ${previous}`}`,
  }),
  'deleted-key-listed': defineKind({
    title: 'Deleted key listed',
    meaning: 'A deleted key is no longer in its range. This answer still names it, without a value.',
    roles: ['read', 'deletion'],
    sentence: ({ read, deletion }, { listed }) =>
      `${read.call} still listed ${listed}, although ${deletion.name} ${deletion.acknowledgedBefore(read)}`,
  }),
  'range-not-snapshot': defineKind({
    title: 'Range from several moments',
    meaning:
      'The store promises to read a range as one snapshot. Each key by itself is right here, but no order of the writes gives them all at once.',
    roles: ['read'],
    sentence: ({ read }) => `${read.answered()}, which mixes several moments`,
  }),
};

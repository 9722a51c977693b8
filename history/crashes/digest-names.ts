/** The names of a crash's digests. They stand apart from digest.ts, which needs Node, because pages read them too. */

/** Fields of a crash's reason or anomaly. It has one of the first three, and the last present one decides. */
export const CRASH_DIGESTS = [
  // It printed neither a stack nor an error, so unrelated crashes share this digest.
  'exitDigest',
  'messageDigest',
  // Of a stack that it printed, or of an assertion that names its place.
  'stackDigest',
  // Of a stack that gdb has read: its innermost function alone, and then its first frames.
  'functionDigest',
  'nativeDigest',
] as const;

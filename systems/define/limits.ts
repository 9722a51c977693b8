/** What a store takes. Without a limit, keys and values may be texts, long and many. */
export interface Limits {
  /** The longest key, in bytes. With 0, keys stay as the workload names them, such as `k12`. */
  readonly keyBytes?: number | undefined;
  /** The longest value, in bytes. With 0, values stay numbers. */
  readonly valueBytes?: number | undefined;
  /** The most keys that it holds, at least 50. */
  readonly keyCount?: number | undefined;
}

/** The probes and the workload need about this many keys. */
export const KEY_COUNT_MIN = 50;

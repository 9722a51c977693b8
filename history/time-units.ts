/** Times are integer nanoseconds everywhere. These are the larger units: `50 * MS`. */

export const US = 1_000;
export const MS = 1_000_000;
export const SECOND = 1_000_000_000;

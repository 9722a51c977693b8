/**
 * The slot of each field: its index in an `EventRecord`. Keep this module free of imports, so that the bundler inlines
 * the numbers into the code that runs for every record.
 */

// A variable named `process` would hide the global one from the other code in its chunk of the bundle.
const client = 0;

export { client as process };
export const type = 1;
export const f = 2;
export const key = 3;
export const value = 4;
export const time = 5;
export const invokedAt = 6;
export const completedAt = 7;
export const duration = 8;
export const outcome = 9;
export const result = 10;
export const expected = 11;
export const error = 12;
export const failed = 13;
export const message = 14;
export const final = 15;
export const node = 16;
export const index = 17;
export const found = 18;
export const absent = 19;
export const swapped = 20;

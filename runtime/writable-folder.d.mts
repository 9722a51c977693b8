/** The types of writable-folder.mjs, which finds a folder for the build and the results of a read-only checkout. */

/** Whether this user can write into the folder, or create it if it is missing. */
export function canWrite(folder: string): boolean;

/**
 * Creates this user's folder for a checkout: in the user's cache, or else in the temporary folder. Throws if both fail.
 */
export function ensureUserFolder(checkout: string): string;

/** The types of bundle.mjs, which compiles Ordeal with esbuild. */

/** A read-only checkout is built elsewhere. A link of this name, in a folder above the build, points back to it. */
export const CHECKOUT_LINK: string;

/** The folder with the compiled sources of this checkout, compiled now if they have changed. */
export function ensureFreshBundle(): string;

/**
 * Returns an up-to-date build folder under `cache`. Calls `build(directory)` if any input file it last returned
 * (relative to `root`) has changed. Safe for concurrent processes: each one that finds the build stale builds into its
 * own folder.
 */
export function ensureFreshBuild(root: string, cache: string, build: (directory: string) => readonly string[]): string;

/** Compiles into a folder, together with the given dependencies. Returns the files that went into it. */
export function buildBundle(directory: string, packages?: readonly string[]): string[];

/** Adds the sources that `repro --debug` runs to a compiled folder, in SOURCE_FOLDER. */
export function copyDebuggedSources(directory: string): void;

export const SOURCE_FOLDER: string;
/** By the name that a user imports. */
export const LIBRARY_SOURCES: { readonly [specifier: string]: string };

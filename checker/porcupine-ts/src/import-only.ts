/**
 * The name under which a Piscina pool loads a file with `import`. Piscina tries `require` first, and Node 20 aborts the
 * whole process if a thread is ended while it requires an ES module. The ending "/." makes only `require` fail.
 */
export const toImportOnlyPath = (path: string): string => `${path}/.`;

/**
 * The name under which a Piscina pool loads a file with `import`. Piscina tries `require` first, and Node 20 aborts the
 * whole process if a thread is ended while it requires an ES module. `require` takes this name for a missing folder.
 */
export const importOnly = (path: string): string => `${path}/.`;

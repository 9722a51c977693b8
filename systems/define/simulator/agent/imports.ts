/** The agent's module hooks. They take the place of tsx, with what was compiled outside. */

import { createRequire, type InitializeHook, type LoadHook, type ResolveHook } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import * as ownImports from '../../../../runtime/user-code/import-hooks.ts';
import type { Module, Modules } from '../source.ts';

let modules: Modules = {};

const urlOf = (file: string): string => pathToFileURL(file).href;
const moduleAt = (url = ''): Module | undefined => (url.startsWith('file:') ? modules[fileURLToPath(url)] : undefined);

/** `own` has the files of Ordeal's own modules. */
export const initialize: InitializeHook<{ own: Record<string, string>; modules: Modules }> = (given) => {
  modules = given.modules;
  ownImports.initialize(Object.fromEntries(Object.entries(given.own).map(([name, file]) => [name, urlOf(file)])));
};

export const resolve: ResolveHook = (specifier, context, next) => {
  const { parentURL = '', conditions } = context;
  const resolved = (name: string) => ownImports.resolve(name, context, next);
  const resolvedFile = (file: string) => resolved(isRequire(conditions) ? file : urlOf(file));
  const imports = moduleAt(parentURL)?.imports;
  if (imports === undefined) return resolved(specifier);
  if (Object.hasOwn(imports, specifier)) return resolvedFile(imports[specifier] as string);
  // TypeScript may name a file of a package without its extension.
  const asRequired = () => resolvedFile(createRequire(parentURL).resolve(specifier));
  if (isRequire(conditions)) return resolved(specifier);
  try {
    const found = resolved(specifier);
    return found instanceof Promise ? found.catch(asRequired) : found;
  } catch {
    return asRequired();
  }
};

export const load: LoadHook = (url, context, next) => {
  const compiled = moduleAt(url)?.compiled;
  return compiled === undefined ? next(url, context) : { ...compiled, shortCircuit: true };
};

const isRequire = (conditions: Iterable<string> = []): boolean => [...conditions].includes('require');

/**
 * Node's module hooks for the agent, the simulated process that runs a user's system file. Compiling TypeScript there
 * would be too slow, so these hooks serve the modules that ../prepare.ts has resolved and compiled in advance.
 */

import { createRequire, type InitializeHook, type LoadHook, type ResolveHook } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import * as ownImports from '../../../../runtime/user-code/import-hooks.ts';
import type { PreparedModule, PreparedModules } from '../source.ts';

let modules: PreparedModules = {};

const urlOf = (file: string): string => pathToFileURL(file).href;
const findModule = (url = ''): PreparedModule | undefined =>
  url.startsWith('file:') ? modules[fileURLToPath(url)] : undefined;

/** `own` maps the import names "ordeal" and "ordeal/checker" to their compiled files. */
export const initialize: InitializeHook<{ own: Record<string, string>; modules: PreparedModules }> = (data) => {
  modules = data.modules;
  ownImports.initialize(Object.fromEntries(Object.entries(data.own).map(([name, file]) => [name, urlOf(file)])));
};

export const resolve: ResolveHook = (specifier, context, next) => {
  const { parentURL = '', conditions } = context;
  const resolveName = (name: string) => ownImports.resolve(name, context, next);
  const resolveFile = (file: string) => resolveName(isRequire(conditions) ? file : urlOf(file));
  const imports = findModule(parentURL)?.imports;
  if (imports === undefined) return resolveName(specifier);
  if (Object.hasOwn(imports, specifier)) return resolveFile(imports[specifier] as string);
  // TypeScript may name a file of a package without its extension.
  const resolveLikeRequire = () => resolveFile(createRequire(parentURL).resolve(specifier));
  if (isRequire(conditions)) return resolveName(specifier);
  try {
    const found = resolveName(specifier);
    return found instanceof Promise ? found.catch(resolveLikeRequire) : found;
  } catch {
    return resolveLikeRequire();
  }
};

export const load: LoadHook = (url, context, next) => {
  const compiled = findModule(url)?.compiled;
  return compiled === undefined ? next(url, context) : { ...compiled, shortCircuit: true };
};

const isRequire = (conditions: Iterable<string> = []): boolean => [...conditions].includes('require');

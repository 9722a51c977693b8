/**
 * Node's module hooks for the agent, the simulated process that runs a user's system file. Compiling TypeScript there
 * would be too slow, so these hooks serve the modules that ../prepare.ts has resolved and compiled in advance.
 */

import { createRequire, type LoadHookSync, type ResolveHookSync, registerHooks } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { createResolveHook } from '../../../../runtime/user-code/import-hooks.ts';
import type { PreparedModule, PreparedModules } from '../source.ts';

const urlOf = (file: string): string => pathToFileURL(file).href;

/** `own` maps the import names "ordeal" and "ordeal/checker" to their compiled files. */
export function servePreparedModules(own: Record<string, string>, modules: PreparedModules): void {
  const resolveOwn = createResolveHook(
    Object.fromEntries(Object.entries(own).map(([name, file]) => [name, urlOf(file)])),
  );
  const findModule = (url: string): PreparedModule | undefined =>
    url.startsWith('file:') ? modules[fileURLToPath(url)] : undefined;

  const resolve: ResolveHookSync = (specifier, context, next) => {
    const { parentURL = '', conditions } = context;
    const resolveName = (name: string) => resolveOwn(name, context, next);
    const resolveFile = (file: string) => resolveName(isRequire(conditions) ? file : urlOf(file));
    const imports = findModule(parentURL)?.imports;
    if (imports === undefined) return resolveName(specifier);
    if (Object.hasOwn(imports, specifier)) return resolveFile(imports[specifier] as string);
    if (isRequire(conditions)) return resolveName(specifier);
    try {
      return resolveName(specifier);
    } catch {
      // TypeScript may name a file of a package without its extension.
      return resolveFile(createRequire(parentURL).resolve(specifier));
    }
  };
  const load: LoadHookSync = (url, context, next) => {
    const compiled = findModule(url)?.compiled;
    return compiled === undefined ? next(url, context) : { ...compiled, shortCircuit: true };
  };
  registerHooks({ resolve, load });
}

const isRequire = (conditions: Iterable<string> = []): boolean => [...conditions].includes('require');

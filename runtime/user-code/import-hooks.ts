/**
 * Module hooks for users' files. 'ordeal' always resolves to the running program, whatever is installed beside the
 * file, so both share the same classes. A file that uses import or export is treated as an ES module even if no
 * package.json says so.
 */

import { readFileSync } from 'node:fs';
import type { ResolveFnOutput, ResolveHookSync } from 'node:module';

/** `ordealUrls` has the URLs of Ordeal's own modules. */
export function createResolveHook(ordealUrls: { readonly [specifier: string]: string }): ResolveHookSync {
  return (specifier, context, next) => {
    const url = Object.hasOwn(ordealUrls, specifier) ? ordealUrls[specifier] : undefined;
    return url === undefined ? markIfEsModule(next(specifier, context)) : { url, shortCircuit: true };
  };
}

export const hasModuleSyntax = (source: string): boolean => /^\s*(import|export)\b/m.test(source);

function markIfEsModule(resolved: ResolveFnOutput): ResolveFnOutput {
  const { protocol, pathname } = new URL(resolved.url);
  if (protocol !== 'file:' || pathname.includes('/node_modules/') || !/\.[jt]sx?$/.test(pathname)) return resolved;
  if (!hasModuleSyntax(readFileSync(new URL(resolved.url), 'utf8'))) return resolved;
  // tsx names one of these two formats for each file that it will compile. Otherwise Node strips the types.
  const hasTypes = pathname.endsWith('.ts') && resolved.format !== 'module' && resolved.format !== 'commonjs';
  return { ...resolved, format: hasTypes ? 'module-typescript' : 'module' };
}

/**
 * Module hooks for users' files. 'ordeal' always resolves to the running program, whatever is installed beside the
 * file, so both share the same classes. A file that uses import or export is treated as an ES module even if no
 * package.json says so.
 */

import { readFileSync } from 'node:fs';
import type { InitializeHook, ResolveFnOutput, ResolveHook } from 'node:module';

let own: { readonly [specifier: string]: string } = {};

/** Receives the URLs of Ordeal's own modules. */
export const initialize: InitializeHook<typeof own> = (urls) => {
  own = urls;
};

export const resolve: ResolveHook = (specifier, context, next) => {
  const url = Object.hasOwn(own, specifier) ? own[specifier] : undefined;
  if (url !== undefined) return { url, shortCircuit: true };
  const found = next(specifier, context);
  return found instanceof Promise ? found.then(asModule) : asModule(found);
};

export const hasModuleSyntax = (source: string): boolean => /^\s*(import|export)\b/m.test(source);

function asModule(found: ResolveFnOutput): ResolveFnOutput {
  const { protocol, pathname } = new URL(found.url);
  if (protocol !== 'file:' || pathname.includes('/node_modules/') || !/\.[jt]sx?$/.test(pathname)) return found;
  return hasModuleSyntax(readFileSync(new URL(found.url), 'utf8')) ? { ...found, format: 'module' } : found;
}

/**
 * Module hooks for users' files. 'ordeal' always resolves to the running program, whatever is installed beside the
 * file, so both share the same classes. A file that uses import or export is treated as an ES module even if no
 * package.json says so.
 */

import { readFileSync } from 'node:fs';
import type { InitializeHook, ResolveFnOutput, ResolveHook } from 'node:module';

let ordealUrls: { readonly [specifier: string]: string } = {};

/** Receives the URLs of Ordeal's own modules. */
export const initialize: InitializeHook<typeof ordealUrls> = (urls) => {
  ordealUrls = urls;
};

export const resolve: ResolveHook = (specifier, context, next) => {
  const url = Object.hasOwn(ordealUrls, specifier) ? ordealUrls[specifier] : undefined;
  if (url !== undefined) return { url, shortCircuit: true };
  const resolved = next(specifier, context);
  return resolved instanceof Promise ? resolved.then(markIfEsModule) : markIfEsModule(resolved);
};

export const hasModuleSyntax = (source: string): boolean => /^\s*(import|export)\b/m.test(source);

function markIfEsModule(resolved: ResolveFnOutput): ResolveFnOutput {
  const { protocol, pathname } = new URL(resolved.url);
  if (protocol !== 'file:' || pathname.includes('/node_modules/') || !/\.[jt]sx?$/.test(pathname)) return resolved;
  return hasModuleSyntax(readFileSync(new URL(resolved.url), 'utf8')) ? { ...resolved, format: 'module' } : resolved;
}

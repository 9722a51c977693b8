/**
 * Prepares a system's code for the agent, the simulated process that runs it, where compiling TypeScript or searching
 * node_modules would be too slow. It bundles a built-in system's driver, or compiles a user's modules, with esbuild.
 *
 * That happens once in a process, and nothing is kept on disk, so no cache can change a trial. The results hold no real
 * paths.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { BuildOptions, Plugin } from 'esbuild';
import { ordealDirectory } from '../../../runtime/compiled.ts';
import { hasModuleSyntax } from '../../../runtime/user-code/import-hooks.ts';
import { listFileAndImports } from '../../../runtime/user-code/user-file.ts';
import { isTypeScript } from '../../../runtime/user-code/user-module.ts';
import { type MachineView, VIRTUAL_PATHS } from '../../../world/simulator/servers/view.ts';
import type { AnySystem } from '../system.ts';
import type { PreparedModule, PreparedModules, PreparedSource, SystemSource } from './source.ts';

const driverCache = new WeakMap<SystemSource, Promise<Uint8Array>>();
const moduleCache = new WeakMap<SystemSource, Promise<PreparedModules>>();

export async function prepareSource(
  source: SystemSource,
  system: AnySystem,
  view: MachineView,
): Promise<PreparedSource> {
  const memoize = <T>(cache: WeakMap<SystemSource, T>, make: () => T): T => {
    const value = cache.get(source) ?? make();
    cache.set(source, value);
    return value;
  };
  if (source.is === 'built-in') {
    const bundledDriver = path.join(VIRTUAL_PATHS.root, 'driver.cjs');
    fs.writeFileSync(view.toRealPath(bundledDriver), await memoize(driverCache, () => bundleDriver(source.driver)));
    return { ...source, bundledDriver };
  }
  const { file, description } = source;
  const common = { file: view.toVirtualPath(file), fields: Object.keys(system) };
  if (description !== undefined) return { is: 'description', ...common, description };
  const modules = await memoize(moduleCache, () => compileUserModules(file, view));
  return { is: 'module', ...common, modules };
}

async function build(options: BuildOptions) {
  const esbuild = await import('esbuild');
  const forThisNode = { platform: 'node', target: `node${process.versions.node}`, keepNames: true } as const;
  const built = await esbuild.build({ ...forThisNode, ...options, logLevel: 'silent', write: false, metafile: true });
  return { code: Buffer.from(built.outputFiles[0]?.contents ?? []), inputs: built.metafile.inputs };
}

/** Finding a package's many files takes most of the time of loading it. Minifying removes their paths. */
async function bundleDriver(driver: string): Promise<Uint8Array> {
  const stdin = { contents: `module.exports = require('${driver}')`, resolveDir: ordealDirectory() };
  // The drivers use these if the project happens to have them.
  const external = ['pg-native', 'pg-cloudflare', 'supports-color', 'cardinal'];
  return (await build({ stdin, bundle: true, minify: true, legalComments: 'none', tsconfigRaw: {}, external })).code;
}

async function compileUserModules(entry: string, view: MachineView): Promise<PreparedModules> {
  if (!listFileAndImports(entry).some(isTypeScript)) return {};
  const search = { entryPoints: [entry], absWorkingDir: '/', bundle: true, plugins: [userFilesPlugin] };
  const { inputs } = await build({ ...search, format: 'esm' });
  const toVirtualPath = (name: string): string => {
    const relative = path.relative(view.toRealPath(VIRTUAL_PATHS.project), `/${name}`);
    return relative.startsWith('../../') ? view.toVirtualPath(`/${name}`) : path.join(VIRTUAL_PATHS.project, relative);
  };
  // An import with attributes is listed under a name that is no file. Node can load it by itself.
  const isFile = (name: string): boolean => fs.existsSync(`/${name}`);
  const modules: Record<string, PreparedModule> = {};
  for (const [name, input] of Object.entries(inputs).filter(([name]) => isFile(name))) {
    const userImports = input.imports.filter((imported) => !imported.external && isFile(imported.path));
    const imports = Object.fromEntries(
      userImports.map((imported) => [imported.original ?? imported.path, toVirtualPath(imported.path)]),
    );
    modules[toVirtualPath(name)] = {
      imports,
      ...(!/\.[cm]?js$/.test(name) && { compiled: await compile(`/${name}`) }),
    };
  }
  return modules;
}

async function compile(file: string): Promise<NonNullable<PreparedModule['compiled']>> {
  const isModule =
    /\.(mts|json)$/.test(file) || (!file.endsWith('.cts') && hasModuleSyntax(fs.readFileSync(file, 'utf8')));
  const sourceMapOptions = { outfile: `${file}.js`, sourcemap: 'inline', sourcesContent: false } as const;
  const { code } = await build({ entryPoints: [file], format: isModule ? 'esm' : 'cjs', ...sourceMapOptions });
  return { format: isModule ? 'module' : 'commonjs', source: String(code) };
}

/** Leaves packages and native addons to Node. A name that looks like a package's may be an alias from tsconfig.json. */
const userFilesPlugin: Plugin = {
  name: 'only-own-files',
  setup({ onResolve, resolve }) {
    onResolve({ filter: /./ }, async ({ path: name, kind, importer, resolveDir, pluginData: isNestedResolve }) => {
      if (isNestedResolve || kind === 'entry-point') return undefined;
      if (/^ordeal($|\/)/.test(name)) return { external: true };
      const { path: file } = await resolve(name, { kind, importer, resolveDir, pluginData: true });
      if (kind === 'require-call' && file.endsWith('.json')) return { external: true };
      const isUserFile = isTypeScript(file) || (/\.([cm]?js|jsx|json)$/.test(file) && !file.includes('/node_modules/'));
      return isUserFile ? undefined : { external: true };
    });
  },
};

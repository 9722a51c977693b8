/**
 * Compiles what the agent would be too slow to compile or to find. That happens once in a process, and nothing is kept
 * on disk, so no cache can change a trial. The results hold no real paths.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { BuildOptions, Plugin } from 'esbuild';
import { ordealDirectory } from '../../../runtime/compiled.ts';
import { hasModuleSyntax } from '../../../runtime/user-code/import-hooks.ts';
import { isTypeScript } from '../../../runtime/user-code/user-module.ts';
import { type MachineView, VIRTUAL_PATHS } from '../../../world/simulator/servers/view.ts';
import type { AnySystem } from '../system.ts';
import type { Module, Modules, PreparedSource, SystemSource } from './source.ts';

const drivers = new WeakMap<SystemSource, Promise<Uint8Array>>();
const ownModules = new WeakMap<SystemSource, Promise<Modules>>();

export async function prepared(source: SystemSource, system: AnySystem, view: MachineView): Promise<PreparedSource> {
  const once = <T>(known: WeakMap<SystemSource, T>, make: () => T): T => {
    const made = known.get(source) ?? make();
    known.set(source, made);
    return made;
  };
  if (source.is === 'built-in') {
    const bundledDriver = path.join(VIRTUAL_PATHS.root, 'driver.cjs');
    fs.writeFileSync(view.toRealPath(bundledDriver), await once(drivers, () => bundled(source.driver)));
    return { ...source, bundledDriver };
  }
  const { file, description } = source;
  const common = { file: view.toVirtualPath(file), fields: Object.keys(system) };
  if (description !== undefined) return { is: 'description', ...common, description };
  const modules = isTypeScript(file) ? await once(ownModules, () => modulesOf(file, view)) : {};
  return { is: 'module', ...common, modules };
}

async function build(options: BuildOptions) {
  const esbuild = await import('esbuild');
  const forThisNode = { platform: 'node', target: `node${process.versions.node}`, keepNames: true } as const;
  const built = await esbuild.build({ ...forThisNode, ...options, logLevel: 'silent', write: false, metafile: true });
  return { code: Buffer.from(built.outputFiles[0]?.contents ?? []), inputs: built.metafile.inputs };
}

/** Finding a package's many files takes most of the time of loading it. Minifying removes their paths. */
async function bundled(driver: string): Promise<Uint8Array> {
  const stdin = { contents: `module.exports = require('${driver}')`, resolveDir: ordealDirectory() };
  // The drivers use these if the project happens to have them.
  const external = ['pg-native', 'pg-cloudflare', 'supports-color', 'cardinal'];
  return (await build({ stdin, bundle: true, minify: true, legalComments: 'none', tsconfigRaw: {}, external })).code;
}

async function modulesOf(entry: string, view: MachineView): Promise<Modules> {
  const search = { entryPoints: [entry], absWorkingDir: '/', bundle: true, plugins: [onlyOwnFiles] };
  const { inputs } = await build({ ...search, format: 'esm' });
  const shown = (name: string): string => {
    const relative = path.relative(view.toRealPath(VIRTUAL_PATHS.project), `/${name}`);
    return relative.startsWith('../../') ? view.toVirtualPath(`/${name}`) : path.join(VIRTUAL_PATHS.project, relative);
  };
  // An import with attributes is listed under a name that is no file. Node can load it by itself.
  const isFile = (name: string): boolean => fs.existsSync(`/${name}`);
  const modules: Record<string, Module> = {};
  for (const [name, input] of Object.entries(inputs).filter(([name]) => isFile(name))) {
    const own = input.imports.filter((one) => !one.external && isFile(one.path));
    const imports = Object.fromEntries(own.map((one) => [one.original ?? one.path, shown(one.path)]));
    modules[shown(name)] = { imports, ...(!/\.[cm]?js$/.test(name) && { compiled: await compile(`/${name}`) }) };
  }
  return modules;
}

async function compile(file: string): Promise<NonNullable<Module['compiled']>> {
  const isModule =
    /\.(mts|json)$/.test(file) || (!file.endsWith('.cts') && hasModuleSyntax(fs.readFileSync(file, 'utf8')));
  const withLines = { outfile: `${file}.js`, sourcemap: 'inline', sourcesContent: false } as const;
  const { code } = await build({ entryPoints: [file], format: isModule ? 'esm' : 'cjs', ...withLines });
  return { format: isModule ? 'module' : 'commonjs', source: String(code) };
}

/** Leaves packages and native addons to Node. A name that looks like a package's may be an alias from tsconfig.json. */
const onlyOwnFiles: Plugin = {
  name: 'only-own-files',
  setup({ onResolve, resolve }) {
    onResolve({ filter: /./ }, async ({ path: name, kind, importer, resolveDir, pluginData: isOwnSearch }) => {
      if (isOwnSearch || kind === 'entry-point') return undefined;
      if (/^ordeal($|\/)/.test(name)) return { external: true };
      const { path: file } = await resolve(name, { kind, importer, resolveDir, pluginData: true });
      if (kind === 'require-call' && file.endsWith('.json')) return { external: true };
      const isOwn = isTypeScript(file) || (/\.([cm]?js|jsx|json)$/.test(file) && !file.includes('/node_modules/'));
      return isOwn ? undefined : { external: true };
    });
  },
};

/**
 * Loads a system's definition in the agent, the simulated process that runs its functions. Node itself loads a system
 * file and its packages, so they work as they do outside the simulator.
 */

import { registerHooks } from 'node:module';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { compiledPath } from '../../../../runtime/compiled.ts';
import { prefixErrorLocation } from '../../../../runtime/user-code/user-file.ts';
import { messageOf } from '../../../../runtime/user-code/user-results.ts';
import { withTimeout } from '../../../../runtime/with-timeout.ts';
import { SERVERS } from '../../../servers.ts';
import type { LoadedSystem } from '../../adapter.ts';
import { withCheckedFunctions } from '../../checked-functions.ts';
import { locateMethod } from '../../client/client-mistakes.ts';
import type { AnySystem } from '../../system.ts';
import { translateDescription } from '../../yaml/translate.ts';
import type { PreparedModules, PreparedSource } from '../source.ts';
import { servePreparedModules } from './imports.ts';

const LOAD_TIMEOUT_MS = 30_000;
/** The agent is compiled to CommonJS, where a plain `import()` would become a `require`. */
const importModule = new Function('url', 'return import(url)') as (url: string) => Promise<{ default?: unknown }>;

/** `reportCall` receives the source location of each function of a system file before it runs. */
export async function loadSystem(
  source: PreparedSource,
  reportCall: (location: string) => void,
): Promise<LoadedSystem> {
  if (source.is === 'built-in') {
    const { driver, bundledDriver } = source;
    registerHooks({ resolve: (name, context, next) => next(name === driver ? bundledDriver : name, context) });
    return { system: SERVERS.find(({ system }) => system.name === source.name)?.system as AnySystem, folder: '.' };
  }
  const { file, fields } = source;
  const folder = path.dirname(file);
  if (source.is === 'description')
    return { system: withCheckedFunctions(translateDescription(source.description, folder), fields), folder, file };
  const locations = new Map<unknown, string>();
  const onCall = (owner: object, name: string): void => {
    const method = Reflect.get(owner, name);
    const location = locations.get(method) ?? locateMethod(file, owner, name);
    locations.set(method, location);
    reportCall(location);
  };
  try {
    const exported = await withTimeout(
      importFile(file, source.modules),
      LOAD_TIMEOUT_MS,
      'an await outside of all functions still waits',
    );
    return { system: withCheckedFunctions(unwrapDefaultExport(exported), fields, onCall), folder, file };
  } catch (error) {
    throw new Error(`${file} could not be loaded in the simulator: ${messageOf(prefixErrorLocation(error, folder))}`);
  }
}

/** A module that was compiled to CommonJS has its exports one level down. */
function unwrapDefaultExport(exported: { default?: unknown }): AnySystem {
  const value = Object(exported.default ?? exported);
  return value.__esModule ? (value.default ?? value) : value;
}

function importFile(file: string, modules: PreparedModules): ReturnType<typeof importModule> {
  const own = { ordeal: compiledPath('agent-library.cjs'), 'ordeal/checker': compiledPath('agent-checker.cjs') };
  process.setSourceMapsEnabled(true);
  servePreparedModules(own, modules);
  return importModule(pathToFileURL(file).href);
}

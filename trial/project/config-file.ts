/** Reads the project's configuration. */

import { statSync } from 'node:fs';
import path from 'node:path';
import { type Config, configSchema } from './config.ts';
import { isEmptyYaml, parseYaml, yamlTextOf } from './yaml-file.ts';

/** Throws InputError. */
export function readConfig(file: string): { config: Config; isEmpty: boolean } {
  const text = yamlTextOf(file);
  // Nobody names /dev/null by accident.
  return { config: parseConfig(text, file), isEmpty: isEmptyYaml(text) && !statSync(file).isCharacterDevice() };
}

/** A system that the configuration describes itself goes by the name of its file. Throws InputError. */
export function parseConfig(text: string, file: string): Config {
  const { system, ...config } = parseYaml(text, file, configSchema);
  return system === undefined
    ? config
    : { system: typeof system === 'string' ? system : `./${path.basename(file)}`, ...config };
}

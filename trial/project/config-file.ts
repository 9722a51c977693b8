/** Reads the project's configuration. */

import path from 'node:path';
import { type Config, configSchema } from './config.ts';
import { parseYaml, yamlTextOf } from './yaml-file.ts';

/** Throws InputError. */
export const readConfig = (file: string): Config => parseConfig(yamlTextOf(file), file);

/** A system that the configuration describes itself goes by the name of its file. Throws InputError. */
export function parseConfig(text: string, file: string): Config {
  const { system, ...config } = parseYaml(text, file, configSchema);
  return system === undefined
    ? config
    : { system: typeof system === 'string' ? system : `./${path.basename(file)}`, ...config };
}

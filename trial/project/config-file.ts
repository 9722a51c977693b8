/** Reads the project's configuration. */

import { statSync } from 'node:fs';
import path from 'node:path';
import { type Config, configSchema } from './config.ts';
import { isEmptyYaml, parseYaml, parseYamlDocument, readYamlText } from './yaml-file.ts';

/** Throws InputError. */
export function readConfig(file: string, text = readYamlText(file)): { config: Config; isEmpty: boolean } {
  // An empty file is probably a mistake, but `--config /dev/null` is deliberate.
  return { config: parseConfig(text, file), isEmpty: isEmptyYaml(text) && !statSync(file).isCharacterDevice() };
}

/** If `system` is an inline description, it is replaced by this file's name, and loaded later. Throws InputError. */
export function parseConfig(text: string, file: string): Config {
  const { system, ...config } = parseYaml(text, file, configSchema);
  return system === undefined
    ? config
    : { system: typeof system === 'string' ? system : `./${path.basename(file)}`, ...config };
}

/** Reads only `build`, from a configuration whose other keys need not be valid. */
export function findBuildKey(text: string): string | undefined {
  const build = parseYamlDocument(text).get('build');
  return typeof build === 'string' ? build : undefined;
}

/** Reads a system from the `system` key of a YAML file: of the configuration itself, or of a file of its own. */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { listFileAndImports, type UserFile, UserFileError } from '../../runtime/user-code/user-file.ts';
import type { SystemDescription } from '../../systems/define/yaml/schema.ts';
import { translateDescription } from '../../systems/define/yaml/translate.ts';
import { validatedDescriptionSchema } from '../../systems/define/yaml/validate.ts';
import { isYaml } from '../spec/file-name.ts';
import { parseYaml, readYamlText } from './yaml-file.ts';

const hasDescription = z.looseObject({ system: z.looseObject({}, 'this key must hold the description of the system') });
const fileSchema = z.looseObject({ system: validatedDescriptionSchema });

function readDescription(file: string): SystemDescription {
  const text = readYamlText(file);
  const name = path.relative('.', file);
  parseYaml(text, name, hasDescription);
  return parseYaml(text, name, fileSchema).system;
}

/**
 * Like `importUserFile`. The digest covers only the description, and not the rest of a configuration. Throws
 * InputError.
 */
export function readYamlSystem(file: string): UserFile & { readonly description: SystemDescription } {
  if (!existsSync(file)) throw new UserFileError(`${file}: there is no such file`);
  const absolute = path.resolve(file);
  const description = readDescription(file);
  const sha256 = createHash('sha256').update(JSON.stringify(description)).digest('hex');
  return {
    path: absolute,
    sha256,
    description,
    exported: { default: translateDescription(description, path.dirname(absolute)) },
  };
}

/** The settings that a YAML file holds beside its system. They apply only if the file is the configuration. */
export function findSettingsBesideSystem(file: string): string[] {
  if (!isYaml(file) || !existsSync(file)) return [];
  const keys = Object.keys(Object(parseYaml(readYamlText(file), path.relative('.', file), z.unknown())));
  return keys.filter((key) => ['set', 'workload', 'model', 'expect', 'network'].includes(key));
}

/**
 * The source texts of a system, in which callers search for program names and paths. YAML is converted to JSON, so that
 * its strings are quoted as in JavaScript.
 */
export function readSystemSources(file: string): { readonly file: string; readonly text: string }[] {
  if (isYaml(file)) return [{ file, text: JSON.stringify(readDescription(file)) }];
  return listFileAndImports(file).map((part) => ({ file: part, text: readFileSync(part, 'utf8') }));
}

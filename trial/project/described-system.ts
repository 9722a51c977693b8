/** Reads a system from the `system` key of a YAML file: of the configuration itself, or of a file of its own. */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { listFileAndImports, type UserFile, UserFileError } from '../../runtime/user-code/user-file.ts';
import { checkedDescription } from '../../systems/define/yaml/checked.ts';
import type { Description } from '../../systems/define/yaml/schema.ts';
import { translated } from '../../systems/define/yaml/translate.ts';
import { isYaml } from '../spec/file-name.ts';
import { parseYaml, yamlTextOf } from './yaml-file.ts';

const hasDescription = z.looseObject({ system: z.looseObject({}, 'this key must hold the description of the system') });
const fileSchema = z.looseObject({ system: checkedDescription });

function descriptionIn(file: string): Description {
  const text = yamlTextOf(file);
  const name = path.relative('.', file);
  parseYaml(text, name, hasDescription);
  return parseYaml(text, name, fileSchema).system;
}

/**
 * Like `importUserFile`. The digest covers only the description, and not the rest of a configuration. Throws
 * InputError.
 */
export function readDescribedSystem(file: string): UserFile & { readonly description: Description } {
  if (!existsSync(file)) throw new UserFileError(`${file}: there is no such file`);
  const absolute = path.resolve(file);
  const description = descriptionIn(file);
  const sha256 = createHash('sha256').update(JSON.stringify(description)).digest('hex');
  return {
    path: absolute,
    sha256,
    description,
    exported: { default: translated(description, path.dirname(absolute)) },
  };
}

/** The settings that a YAML file holds beside its system. They apply only if the file is the configuration. */
export function settingsBeside(file: string): string[] {
  if (!isYaml(file) || !existsSync(file)) return [];
  const keys = Object.keys(Object(parseYaml(yamlTextOf(file), path.relative('.', file), z.unknown())));
  return keys.filter((key) => ['set', 'workload', 'model', 'expect', 'network'].includes(key));
}

/**
 * The parts of a system file, for finding the programs and paths that it names. Each word stands in quotes, as in
 * JavaScript.
 */
export function sourcesOf(file: string): { readonly file: string; readonly text: string }[] {
  if (isYaml(file)) return [{ file, text: JSON.stringify(descriptionIn(file)) }];
  return listFileAndImports(file).map((part) => ({ file: part, text: readFileSync(part, 'utf8') }));
}

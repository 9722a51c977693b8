/**
 * Chooses where `ordeal init` writes its starter files. They are easiest to find in the project's root. But they must
 * neither replace a file of the project nor become part of its build, so they may go into a hidden folder instead.
 *
 * Cargo, Maven, Gradle and make's wildcards take no such file from the root, and the Go client has a build constraint.
 */

import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { listSourceFiles } from './find-system.ts';

/** Go, setuptools, pytest and the wildcards of TypeScript all skip a folder whose name begins with a dot. */
const HIDDEN_FOLDER = '.ordeal-system';
const PYTHON_PROJECT_FILES = ['pyproject.toml', 'setup.py', 'setup.cfg', 'pytest.ini', 'tox.ini', '__init__.py'];
const JAVA_BUILD_FILES = ['pom.xml', 'build.gradle', 'build.gradle.kts', 'settings.gradle', 'settings.gradle.kts'];

type StarterFile = readonly [name: string, text: string];

interface Placement {
  readonly files: readonly StarterFile[];
  /** The path from the project's root, beginning with "./". */
  toPath(name: string): string;
  /** Why the files are not in the root. */
  readonly notes: readonly string[];
}

/** The files refer to each other, so they stay together. */
export function placeFiles(root: string, files: readonly StarterFile[]): Placement {
  const [why] = files.flatMap((file) => whyNotInRoot(root, file) ?? []);
  const folder = why === undefined ? '' : `${HIDDEN_FOLDER}/`;
  return {
    files: files.map(([name, text]) => [folder + name, text]),
    toPath: (name) => `./${folder}${name}`,
    notes: why === undefined ? [] : [`The new files are in ${folder}, because ${why}.`],
  };
}

function whyNotInRoot(root: string, [name, text]: StarterFile): string | null {
  const file = path.join(root, name);
  if (existsSync(file)) return isEarlierCopy(file, text) ? null : `the project has its own ${name}`;
  // Setuptools would package the module, or refuse to choose between it and the project's, and pytest may import it.
  if (name.endsWith('.py') && hasAny(root, PYTHON_PROJECT_FILES))
    return `${name} would be a module of your Python project`;
  if (/\.m?js$/.test(name) && compilesJavaScript(root)) return `TypeScript might compile ${name}`;
  return null;
}

const hasAny = (root: string, names: readonly string[]): boolean =>
  names.some((name) => existsSync(path.join(root, name)));

const readFile = (file: string): string =>
  statSync(file, { throwIfNoEntry: false })?.isFile() ? readFileSync(file, 'utf8') : '';

/** A starter's first comment identifies it, even after the user has edited the rest. */
function isEarlierCopy(file: string, text: string): boolean {
  const [comment = text] = /^(?:\/\/|#|\/\*\*|""") ?[A-Z].*/m.exec(text) ?? [];
  return readFile(file).includes(comment);
}

/** Whether tsconfig.json may take in the JavaScript files of the root. It may inherit `allowJs` from another file. */
function compilesJavaScript(root: string): boolean {
  const config = readFile(path.join(root, 'tsconfig.json')).replace(/^\s*\/\/.*/gm, '');
  const [, included] = /"include"\s*:\s*\[([^\]]*)/.exec(config) ?? [];
  const includesRoot = included === undefined ? !config.includes('"files"') : /"(?:\.\/?"|(?:\.\/)?\*)/.test(included);
  return includesRoot && /"(?:allowJs|checkJs)"\s*:\s*true|"extends"/.test(config);
}

/** Without Maven or Gradle, a build often gives javac every source that it finds. */
export function compilesAllJavaFiles(root: string): boolean {
  const sources = listSourceFiles(root).filter(
    (file) => file.endsWith('.java') && !readFile(file).includes('A client for Ordeal.'),
  );
  return sources.some((file) => !hasAny(root, JAVA_BUILD_FILES) || path.relative(root, path.dirname(file)) === '');
}

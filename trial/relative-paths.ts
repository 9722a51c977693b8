/**
 * Keeps the folders of this machine out of a trial's record, which others read elsewhere. Ordeal gives programs
 * absolute paths, and they come back in commands, log lines, errors and stack traces.
 */

import { existsSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { TrialRecorder } from '../history/store/recorder.ts';
import { ordealDirectory } from '../runtime/compiled.ts';
import { isInside, withSlashes } from '../runtime/slashes.ts';
import { splitCommand } from '../systems/maelstrom/node-programs.ts';
import { projectRoot } from './project/root.ts';
import { filesOf, type SpecNames } from './spec/definitions.ts';

/** Matches only at the start of a path: not in the middle of a word, of another path or of a web address. */
const PATH_START = String.raw`(?:file://|(?<![\w./~-]))`;
const SEPARATOR = `[/\\${path.sep}]`;

export class RelativePaths {
  /** Each folder, and what is written in its place. */
  readonly #replacements = new Map<string, string>();
  readonly #pattern: RegExp;

  /** The user's files become relative to the project's root, and the nodes' files to the folder `nodeFiles`. */
  constructor(spec: SpecNames, nodeFiles: string | null, root = projectRoot()) {
    const files = filesOf(spec).flatMap((file) => (file.role === 'node' ? splitCommand(file.path) : file.path));
    this.#add(homedir(), '~/');
    this.#add(ordealDirectory(), 'ordeal/');
    for (const folder of files.filter(path.isAbsolute).map(path.dirname))
      if (!isInside(root, folder)) this.#add(folder, `…/${path.basename(folder)}/`);
    this.#add(root, './');
    if (nodeFiles !== null) this.#add(nodeFiles, '');
    const folders = [...this.#replacements.keys()].sort((a, b) => b.length - a.length).map(RegExp.escape);
    this.#pattern = new RegExp(String.raw`${PATH_START}(${folders.join('|')})${SEPARATOR}([^\s/"'\`:,;()<>[\]]*)`, 'g');
  }

  rewriteText(text: string): string {
    if (!text.includes('/') && !text.includes(path.sep)) return text;
    return text
      .replaceAll(`${process.execPath} `, 'node ')
      .replace(this.#pattern, (whole, folder: string, name: string) =>
        isPath(folder, name) ? `${this.#replacements.get(folder)}${withSlashes(name)}` : whole,
      );
  }

  rewriteData<T>(data: T): T {
    const json = JSON.stringify(data);
    const isNamed = (folder: string): boolean => json.includes(JSON.stringify(folder).slice(1, -1));
    if (![process.execPath, ...this.#replacements.keys()].some(isNamed)) return data;
    return JSON.parse(json, (_, value) => (typeof value === 'string' ? this.rewriteText(value) : value));
  }

  /** The keys and values of operations are left as they are. */
  wrapRecorder(recorder: TrialRecorder): TrialRecorder {
    return {
      invoke: (invocation) => recorder.invoke(invocation),
      complete: (index, end) =>
        recorder.complete(index, end.error ? { ...end, error: this.rewriteText(end.error) } : end),
      fault: (fault) => recorder.fault(this.rewriteData(fault)),
      nodeEvent: (event) => recorder.nodeEvent(this.rewriteData(event)),
      logLine: (line) => recorder.logLine({ ...line, text: this.rewriteText(line.text) }),
      message: (message) => recorder.message(message),
      get overloaded() {
        return recorder.overloaded;
      },
    };
  }

  #add(folder: string, replacement: string): void {
    const forms = [path.resolve(folder), ...(existsSync(folder) ? [realpathSync(folder)] : [])];
    for (const form of [...forms, ...forms.map((variant) => pathToFileURL(variant).pathname)])
      if (form !== path.sep) this.#replacements.set(form, replacement);
  }
}

/** A top-level folder may match by chance: with a project in /app, "GET /app/k1" is no path. So the file must exist. */
const isPath = (folder: string, name: string): boolean =>
  path.dirname(folder) !== path.sep || existsSync(path.join(folder, name));

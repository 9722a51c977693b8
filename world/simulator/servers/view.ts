/**
 * The machine that the servers of a trial and their clients see: its folders, its files and its environment. It is the
 * same whoever runs Ordeal, and wherever. The supervisor rewrites each path accordingly (supervisor/files/).
 */

import fs from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { copyNodeFiles } from '../../../history/store/node-files.ts';
import { type EnvVariables, inheritedServerVariables, type NodeEnvironment } from '../../environment.ts';
import { beginList, type LoadedFile, listedFiles } from '../programs/loaded-files.ts';
import type { StepRecord } from '../programs/records.ts';
import { environmentOfPrograms } from '../programs/site.ts';
import { VIEW_RECORDS } from '../protocol/enums.ts';
import { USER, writeMachineFiles } from './view/machine-files.ts';
import { type Mount, moved, SHOWN, softwareMounts } from './view/mounts.ts';
import { STANDARD_PATH, searchedFolders } from './view/search-path.ts';

export { SHOWN };

export interface ViewPlan {
  /** The folder of the trial's supervisor, which removes it with all that programs have written. */
  readonly folder: string;
  /** The project, or the system file's folder. A built-in system needs none. */
  readonly project?: string | undefined;
  readonly environment?: NodeEnvironment | undefined;
  readonly listsFiles?: boolean | undefined;
}

const TEMPORARY = ['/tmp', '/var/tmp', '/dev/shm'];
const SESSION: EnvVariables = {
  HOME: SHOWN.home,
  USER,
  LOGNAME: USER,
  SHELL: '/bin/sh',
  PATH: [SHOWN.path, ...STANDARD_PATH].join(':'),
  // Otherwise the C library looks at /etc/localtime whenever it formats a time.
  TZ: 'UTC',
  // .NET would open named pipes for a debugger.
  DOTNET_EnableDiagnostics: '0',
};

export class MachineView {
  readonly #folder: string;
  readonly #mounts: readonly Mount[];
  readonly #variables: EnvVariables;
  readonly #records: readonly StepRecord[];

  constructor({ folder, project, environment = { added: {} }, listsFiles = false }: ViewPlan) {
    this.#folder = fs.realpathSync(folder);
    const own = [SHOWN.root, ...TEMPORARY].map((shown) => ({ shown, real: this.#folder + shown }));
    for (const shown of [...Object.values(SHOWN), ...TEMPORARY]) {
      fs.mkdirSync(this.#folder + shown, { recursive: true });
      fs.chmodSync(this.#folder + shown, TEMPORARY.includes(shown) ? 0o1777 : 0o755);
    }
    this.#mounts = [...own, ...softwareMounts(project)];
    if (listsFiles) beginList(this.#folder);

    const { added, inherited = inheritedServerVariables() } = environment;
    this.#variables = { ...inherited, ...added, ...SESSION };
    const lenders = [
      ...TEMPORARY.map((shown) => ({ shown, real: shown })),
      { shown: SHOWN.home, real: homedir() },
      { shown: SHOWN.root, real: path.dirname(this.real(SHOWN.project)) },
    ];
    this.#records = [
      ...lenders.map(({ shown, real }) => record('host-folder', shown, real)),
      ...[...this.#mounts, ...writeMachineFiles(this.#folder)].map(({ shown, real }) => record('mount', shown, real)),
      ...searchedFolders().map(({ prefix, folder }) => record('user-path', prefix, folder)),
      ...STANDARD_PATH.map((folder) => record('standard-path', '', folder)),
    ];
  }

  /** For `Launch.records`. The command and the directory of a launch are shown paths. */
  launchRecords(): readonly StepRecord[] {
    return this.#records;
  }

  /** For `Launch.environment`. A program's own variables win, and undefined unsets one. */
  environment(own: { readonly [name: string]: string | undefined } = {}): string[] {
    const set = Object.entries({ ...this.#variables, ...own }).filter(([, value]) => value !== undefined);
    return environmentOfPrograms({ added: Object.fromEntries(set) as EnvVariables, inherited: {} });
  }

  /** Makes the node's folder if need be, and returns its shown path. */
  directoryOf(node: string): string {
    const shown = path.join(SHOWN.nodes, node);
    if (fs.mkdirSync(this.real(shown), { recursive: true }) !== undefined) fs.chmodSync(this.real(shown), 0o755);
    return shown;
  }

  /** Anything but an absolute path is returned unchanged. */
  shown(realPath: string): string {
    return moved(realPath, this.#mounts, 'real', 'shown');
  }

  real(shownPath: string): string {
    return moved(shownPath, this.#mounts, 'shown', 'real');
  }

  /** For a person who wants to open the files that a message names. The result must not reach the trace. */
  withRealPaths(text: string): string {
    return text.replace(/(?<![\w.-])\/ordeal\/(project|lib|node_modules)\b[^\s:'")]*/g, (shown) => this.real(shown));
  }

  /** With real paths. Undefined without `listsFiles`. */
  loadedFiles(): LoadedFile[] | undefined {
    return listedFiles(this.#folder);
  }

  /** Copies the nodes' folders to `nodes/` in `keepIn`, unless that is "". Their programs must have ended. */
  keepNodeFiles(keepIn: string): void {
    if (keepIn !== '') copyNodeFiles(this.real(SHOWN.nodes), path.join(keepIn, 'nodes'));
  }
}

function record(kind: (typeof VIEW_RECORDS)[number], first: string, second: string): StepRecord {
  return {
    subject: 'machine',
    kind: VIEW_RECORDS.indexOf(kind),
    values: [],
    data: Buffer.from(`${first}\0${second}\0`),
  };
}

/**
 * Sets up the file system and environment variables that a trial's simulated servers and clients see. They are the same
 * whoever runs Ordeal, and wherever. Programs use virtual paths such as /ordeal/nodes/n1, which the tracer rewrites to
 * real ones in each system call (tracer/files/), by the mounts that are defined here.
 */

import fs from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { copyNodeFiles } from '../../../history/store/node-files.ts';
import { type EnvVariables, inheritedServerVariables, type NodeEnvironment } from '../../environment.ts';
import type { NodeId } from '../../world.ts';
import { type LoadedFile, readLoadedFiles, startLoadedFilesLog } from '../programs/loaded-files.ts';
import type { StepRecord } from '../programs/records.ts';
import { buildProgramEnvironment } from '../programs/site.ts';
import { VIEW_RECORDS } from '../protocol/enums.ts';
import { USER, writeMachineFiles } from './view/machine-files.ts';
import { buildSoftwareMounts, translatePath, VIRTUAL_PATHS, type VirtualMount } from './view/mounts.ts';
import { listSearchFolders, STANDARD_PATH } from './view/search-path.ts';

export { VIRTUAL_PATHS };

export interface ViewPlan {
  /** The folder of the trial's tracer, which removes it with all that programs have written. */
  readonly folder: string;
  /** The project, or the system file's folder. A built-in system needs none. */
  readonly project?: string | undefined;
  readonly environment?: NodeEnvironment | undefined;
  readonly listsFiles?: boolean | undefined;
  /** The nodes, if each is a host of its own. */
  readonly hosts?: readonly NodeId[] | undefined;
}

const TEMPORARY_FOLDERS = ['/tmp', '/var/tmp', '/dev/shm'];
/** Where the programs of a trial keep files. */
export const WRITABLE_FOLDERS = [VIRTUAL_PATHS.nodes, VIRTUAL_PATHS.home, ...TEMPORARY_FOLDERS];
const SESSION_VARIABLES: EnvVariables = {
  HOME: VIRTUAL_PATHS.home,
  USER,
  LOGNAME: USER,
  SHELL: '/bin/sh',
  PATH: [VIRTUAL_PATHS.path, ...STANDARD_PATH].join(':'),
  // Otherwise the C library looks at /etc/localtime whenever it formats a time.
  TZ: 'UTC',
  // .NET would open named pipes for a debugger.
  DOTNET_EnableDiagnostics: '0',
};

export class MachineView {
  /** It has each of `WRITABLE_FOLDERS` under its virtual path. */
  readonly folder: string;
  readonly #mounts: readonly VirtualMount[];
  readonly #variables: EnvVariables;
  readonly #records: readonly StepRecord[];

  constructor({ folder, project, environment = { added: {} }, listsFiles = false, hosts }: ViewPlan) {
    this.folder = fs.realpathSync(folder);
    const trialMounts: VirtualMount[] = [VIRTUAL_PATHS.root, ...TEMPORARY_FOLDERS].map((virtual) => ({
      virtual,
      real: this.folder + virtual,
    }));
    for (const virtual of [...Object.values(VIRTUAL_PATHS), ...TEMPORARY_FOLDERS]) {
      fs.mkdirSync(this.folder + virtual, { recursive: true });
      fs.chmodSync(this.folder + virtual, TEMPORARY_FOLDERS.includes(virtual) ? 0o1777 : 0o755);
    }
    this.#mounts = [...trialMounts, ...buildSoftwareMounts(project)];
    if (listsFiles) startLoadedFilesLog(this.folder);

    const { added, inherited = inheritedServerVariables() } = environment;
    this.#variables = { ...inherited, ...added, ...SESSION_VARIABLES };
    // The trial has its own versions of these, but software in the host's stays reachable (tracer/files/passthrough.c).
    const hostFolders: VirtualMount[] = [
      ...TEMPORARY_FOLDERS.map((virtual) => ({ virtual, real: virtual })),
      { virtual: VIRTUAL_PATHS.home, real: homedir() },
      { virtual: VIRTUAL_PATHS.root, real: path.dirname(this.toRealPath(VIRTUAL_PATHS.project)) },
    ];
    this.#records = [
      ...hostFolders.map(({ virtual, real }) => encodeViewRecord('host-folder', virtual, real)),
      ...[...this.#mounts, ...writeMachineFiles(this.folder, hosts)].map(({ virtual, real }) =>
        encodeViewRecord('mount', virtual, real),
      ),
      ...listSearchFolders().map(({ prefix, folder }) => encodeViewRecord('user-path', prefix, folder)),
      ...STANDARD_PATH.map((folder) => encodeViewRecord('standard-path', '', folder)),
    ];
  }

  /** The records that each launch must carry. The command and the directory of a launch are virtual paths. */
  launchRecords(): readonly StepRecord[] {
    return this.#records;
  }

  /** The environment for a launch. An override that is undefined unsets the variable. */
  environment(overrides: { readonly [name: string]: string | undefined } = {}): string[] {
    const entries = Object.entries({ ...this.#variables, ...overrides }).filter(([, value]) => value !== undefined);
    return buildProgramEnvironment({ added: Object.fromEntries(entries) as EnvVariables, inherited: {} });
  }

  /** Creates the node's folder if necessary, and returns its virtual path. */
  directoryOf(node: string): string {
    const virtual = path.join(VIRTUAL_PATHS.nodes, node);
    if (fs.mkdirSync(this.toRealPath(virtual), { recursive: true }) !== undefined)
      fs.chmodSync(this.toRealPath(virtual), 0o755);
    return virtual;
  }

  /** Anything but an absolute path is returned unchanged. */
  toVirtualPath(realPath: string): string {
    return translatePath(realPath, this.#mounts, 'real', 'virtual');
  }

  toRealPath(virtualPath: string): string {
    return translatePath(virtualPath, this.#mounts, 'virtual', 'real');
  }

  /** For a person who wants to open the files that a message names. The result must not reach the trace. */
  withRealPaths(text: string): string {
    // Matches a path such as /ordeal/project/a.ts, up to a space, colon, quote or parenthesis, but not within a longer
    // path.
    return text.replace(/(?<![\w.-])\/ordeal\/(project|lib|node_modules)\b[^\s:'")]*/g, (virtual) =>
      this.toRealPath(virtual),
    );
  }

  /** With real paths. Undefined without `listsFiles`. */
  loadedFiles(): LoadedFile[] | undefined {
    return readLoadedFiles(this.folder);
  }

  /** Copies the nodes' folders to `nodes/` in `targetFolder`, unless that is "". Their programs must have ended. */
  keepNodeFiles(targetFolder: string): void {
    if (targetFolder !== '') copyNodeFiles(this.toRealPath(VIRTUAL_PATHS.nodes), path.join(targetFolder, 'nodes'));
  }
}

function encodeViewRecord(kind: (typeof VIEW_RECORDS)[number], first: string, second: string): StepRecord {
  return {
    subject: 'machine',
    kind: VIEW_RECORDS.indexOf(kind),
    values: [],
    data: Buffer.from(`${first}\0${second}\0`),
  };
}

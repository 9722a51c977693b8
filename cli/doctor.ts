/** `ordeal doctor`: is this machine fit to run trials? One line per check; exit code 0 or 4. */

import { execFileSync } from 'node:child_process';
import {
  closeSync,
  existsSync,
  fdatasyncSync,
  mkdtempDisposableSync,
  openSync,
  statfsSync,
  statSync,
  writeSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { cpus, freemem } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { Command } from 'commander';
import { exitCodeOf } from '../history/outcome.ts';
import { openSqlite } from '../history/store/sqlite.ts';
import { describeTestedSystem } from '../reports/tested-system.ts';
import { escapeToOneLine } from '../runtime/escape-invisible.ts';
import { type Feature, whyPlatformLacks } from '../runtime/platform.ts';
import { whyNoPrivateNetwork } from '../runtime/process/private-network.ts';
import { whyRequirementUnmet } from '../world/processes/machine/world.ts';
import { whyCannotPause } from '../world/processes/supervisor/process-tree.ts';
import { whyNoSocketOwners } from '../world/processes/supervisor/sockets.ts';
import { findUnhiddenKind } from '../world/simulator/programs/instructions.ts';
import {
  hasRandomAddresses,
  RANDOM_ADDRESSES_HINT,
  UNHIDDEN_INSTRUCTION_HINTS,
} from '../world/simulator/programs/nondeterminism.ts';
import { whyNoSimulator } from '../world/simulator/programs/site.ts';
import { DEFAULT_RESULTS_FOLDER } from './flags/parsers.ts';
import { print, printJson } from './output/print.ts';

interface CheckResult {
  readonly ok: boolean;
  /** Worth a note, but the machine can run trials. */
  readonly limited?: true;
  readonly name: string;
  /** What the check observed, or its error message. */
  readonly found: string;
}

const FREE_BYTES_MIN = 500e6;

export function createDoctorCommand(setExitCode: (exitCode: number) => void): Command {
  return new Command('doctor')
    .description('check that this machine can run trials: Node, SQLite, sockets, disk, processes, FUSE, ptrace')
    .option('--store <dir>', 'the results folder, whose disk is checked', DEFAULT_RESULTS_FOLDER)
    .option('--json', 'print one JSON object')
    .action(async (options: { json?: boolean; store: string }) => {
      const findings = [
        { ok: true, name: 'node', found: process.version },
        checkSqlite(),
        await checkLoopback(),
        checkDiskSync(options.store),
        checkFreeSpace(options.store),
        checkChildProcesses(),
        ...(await checkOptionalFeatures()),
        checkMachine(),
        await checkConfiguration(),
      ];
      const ok = findings.every((finding) => finding.ok);
      if (options.json) printJson({ ok, findings });
      else
        for (const { ok: good, limited, name, found } of findings)
          print(`${limited ? 'note' : good ? 'ok  ' : 'FAIL'}  ${name.padEnd(12)} ${escapeToOneLine(found)}\n`);
      setExitCode(ok ? 0 : exitCodeOf('broken'));
    });
}

function runCheck(name: string, check: () => string): CheckResult {
  try {
    return { ok: true, name, found: check() };
  } catch (error) {
    return { ok: false, name, found: error instanceof Error ? error.message : String(error) };
  }
}

function checkSqlite(): CheckResult {
  return runCheck('sqlite', () => {
    const database = openSqlite(':memory:');
    const version = database.prepare('select sqlite_version()').pluck().get();
    database.close();
    return String(version);
  });
}

function checkLoopback(): Promise<CheckResult> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', (error) => resolve({ ok: false, name: 'loopback', found: error.message }));
    server.listen(0, '127.0.0.1', () =>
      server.close(() => resolve({ ok: true, name: 'loopback', found: 'TCP on 127.0.0.1' })),
    );
  });
}

function checkDiskSync(resultsFolder: string): CheckResult {
  return runCheck('disk', () => {
    const existingFolder = findExistingAncestor(resultsFolder);
    using directory = mkdtempDisposableSync(join(existingFolder, '.ordeal-doctor-'));
    const file = openSync(join(directory.path, 'probe'), 'w');
    const startedAtNs = process.hrtime.bigint();
    const rounds = 20;
    for (let i = 0; i < rounds; i++) {
      writeSync(file, 'x'.repeat(100));
      fdatasyncSync(file);
    }
    closeSync(file);
    const msPerSync = Number(process.hrtime.bigint() - startedAtNs) / 1e6 / rounds;
    return `fdatasync takes ${msPerSync.toFixed(2)} ms in ${existingFolder}`;
  });
}

/** Returns the directory if it exists, or else its nearest ancestor that does. */
function findExistingAncestor(directory: string): string {
  const path = resolve(directory);
  // On Windows, the drive may be missing too.
  if (dirname(path) === path) return path;
  return existsSync(path) && statSync(path).isDirectory() ? path : findExistingAncestor(dirname(path));
}

function checkFreeSpace(resultsFolder: string): CheckResult {
  return runCheck('space', () => {
    const existingFolder = findExistingAncestor(resultsFolder);
    const { bavail, bsize } = statfsSync(existingFolder);
    const freeBytes = bavail * bsize;
    const text = `${(freeBytes / 1e9).toFixed(1)} GB free in ${existingFolder}`;
    if (freeBytes < FREE_BYTES_MIN) throw new Error(`${text}; at least 0.5 GB is needed`);
    return text;
  });
}

function checkChildProcesses(): CheckResult {
  return runCheck('processes', () => {
    const answer = execFileSync(process.execPath, ['-e', 'process.stdout.write("alive")'], { encoding: 'utf8' });
    if (answer !== 'alive') throw new Error('a child process did not answer');
    return 'child processes start';
  });
}

/**
 * Trials can run without these features, so a missing one is only a note. The checks are the same that a trial makes.
 */
async function checkOptionalFeatures(): Promise<CheckResult[]> {
  const lines: Record<Feature, FeatureStatus> = {
    pause: buildFeatureStatus(
      whyCannotPause(),
      'processes can be paused',
      'on processes, nodes cannot get "pause" and "chase"',
    ),
    sockets: buildFeatureStatus(
      whyNoSocketOwners(),
      'the owners of sockets are visible',
      'shared addresses cannot get network faults',
    ),
    shell: buildFeatureStatus(
      whyPlatformLacks('shell'),
      'servers can be started through sh',
      'no "setup", and no start of PostgreSQL or MariaDB',
    ),
    fuse: checkHostRequirement('mount', 'a FUSE mount works', '"power" and "disk"'),
    faketime: checkHostRequirement('faketime', 'a shifted clock works', '"clock"'),
    namespaces: buildFeatureStatus(
      whyNoPrivateNetwork(),
      '--network namespaces works',
      '--network namespaces works only in the simulator',
    ),
    simulator: await checkSimulator(),
  };
  return Object.entries(lines).map(([name, line]) => ({ ok: true, name, ...line }));
}

type FeatureStatus = Pick<CheckResult, 'limited' | 'found'>;

const buildFeatureStatus = (
  whyUnavailable: string | null,
  availableText: string,
  unavailableText: string,
): FeatureStatus =>
  whyUnavailable === null
    ? { found: availableText }
    : { limited: true, found: `${unavailableText}: ${whyUnavailable}` };

const checkHostRequirement = (kind: 'mount' | 'faketime', availableText: string, faults: string): FeatureStatus =>
  buildFeatureStatus(
    whyRequirementUnmet(kind),
    `${availableText}: other programs can get ${faults}`,
    `on processes, other programs cannot get ${faults}`,
  );

async function checkSimulator(): Promise<FeatureStatus> {
  const whyUnavailable = await whyNoSimulator();
  if (whyUnavailable !== null)
    return { limited: true, found: `servers and Maelstrom programs run on real processes only: ${whyUnavailable}` };
  const found = 'cc and ptrace work: servers and Maelstrom programs can be simulated';
  if (await hasRandomAddresses())
    return { limited: true, found: `${found}, but some will not reproduce: ${RANDOM_ADDRESSES_HINT}` };
  const kind = findUnhiddenKind();
  return { found: kind === null ? found : `${found}, unless they use ${UNHIDDEN_INSTRUCTION_HINTS[kind]}` };
}

/** The exit code is about the machine, so a mistake in the configuration is only a note. */
async function checkConfiguration(): Promise<CheckResult> {
  const { openProject, specFieldsOf, resolveProjectTarget } = await import('../trial/project/project.ts');
  const finding = runCheck('project', () => {
    const project = openProject();
    const system = describeTestedSystem(specFieldsOf(resolveProjectTarget(project)));
    return `${project.file ?? 'no configuration'}: commands test ${system}`;
  });
  return finding.ok ? finding : { ...finding, ok: true, limited: true };
}

function checkMachine(): CheckResult {
  return runCheck('machine', () => `${cpus().length} cores, ${(freemem() / 1e9).toFixed(1)} GB of memory free`);
}

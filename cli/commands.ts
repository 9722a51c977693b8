/**
 * The subcommands by purpose, in the order that help lists them. Each is loaded on demand, because they share few
 * dependencies.
 */

import type { Command } from 'commander';

/** Creates a subcommand, whose action calls `setExitCode` when it ends. */
export type CommandFactory = (
  setExitCode: (exitCode: number) => void,
  argv: readonly string[],
) => Command | Promise<Command>;

export interface Subcommand {
  readonly name: string;
  readonly group: string;
  /** Its line in `ordeal --help`, which has 80 columns. */
  readonly summary: string;
  load(): Promise<CommandFactory>;
}

type GroupEntry = Pick<Subcommand, 'summary' | 'load'>;

const GROUPS: { readonly [group: string]: { readonly [name: string]: GroupEntry } } = {
  'Main commands': {
    init: {
      summary: 'set up a project: ordeal.yaml, a nightly job, or starter files',
      load: async () => (await import('./init.ts')).createInitCommand,
    },
    run: {
      summary: 'run one trial: clients and faults, a verdict and a report',
      load: async () => (await import('./run/command.ts')).createRunCommand,
    },
    hunt: {
      summary: 'run many short, varied trials until one finds a violation',
      load: async () => (await import('./hunt/command.ts')).createHuntCommand,
    },
    nightly: {
      summary: 'run the CI job: regressions, trials and a hunt, within a budget',
      load: async () => (await import('./nightly/command.ts')).createNightlyCommand,
    },
    repro: {
      summary: 'replay a failure or a trial, to see whether it still fails',
      load: async () => (await import('./repro/command.ts')).createReproCommand,
    },
    check: {
      summary: 'judge history files, from Jepsen or from your own tests',
      load: async () => (await import('./check/command.ts')).createCheckCommand,
    },
  },
  'More ways to test': {
    cluster: {
      summary: 'use the built-in cluster by hand: put, get, kill, partition',
      load: async () => (await import('./cluster/command.ts')).createClusterCommand,
    },
    compare: {
      summary: 'run the same trial on several systems, and show what each lost',
      load: async () => (await import('./compare.ts')).createCompareCommand,
    },
    isolation: {
      summary: "show which anomalies a database's isolation levels allow",
      load: async () => (await import('./isolation.ts')).createIsolationCommand,
    },
    maelstrom: {
      summary: "test a Maelstrom node with Maelstrom's own command line",
      load: async () => (await import('./maelstrom.ts')).createMaelstromCommand,
    },
  },
  Investigate: {
    show: {
      summary: 'list the stored trials, or print one',
      load: async () => (await import('./show.ts')).createShowCommand,
    },
    logs: {
      summary: "print the nodes' logs, merged with faults and operations",
      load: async () => (await import('./logs.ts')).createLogsCommand,
    },
    report: {
      summary: "write a trial's report again",
      load: async () => (await import('./report.ts')).createReportCommand,
    },
    shrink: {
      summary: 'make a failing trial or history smaller',
      load: async () => (await import('./shrink/command.ts')).createShrinkCommand,
    },
    export: {
      summary: "print a trial's history, or write the whole trial to a file",
      load: async () => (await import('./export.ts')).createExportCommand,
    },
    import: {
      summary: 'add an exported trial or a history to the results folder',
      load: async () => (await import('./import.ts')).createImportCommand,
    },
  },
  Automate: {
    corpus: {
      summary: 'keep failures as regression tests, and run them',
      load: async () => (await import('./corpus.ts')).createCorpusCommand,
    },
    merge: {
      summary: "join the results of a nightly run's shards",
      load: async () => (await import('./merge.ts')).createMergeCommand,
    },
    worker: {
      summary: 'run trials that other machines put on a queue',
      load: async () => (await import('./worker.ts')).createWorkerCommand,
    },
    serve: {
      summary: 'serve web pages and an API to start, watch and compare trials',
      load: async () => (await import('./serve.ts')).createServeCommand,
    },
  },
  Manage: {
    prune: {
      summary: 'delete old trials from the results folder',
      load: async () => (await import('./prune.ts')).createPruneCommand,
    },
    doctor: {
      summary: 'check that this machine can run trials',
      load: async () => (await import('./doctor.ts')).createDoctorCommand,
    },
    bugs: {
      summary: 'list the bugs that can be planted in the built-in cluster',
      load: async () => (await import('./bugs.ts')).createBugsCommand,
    },
  },
};

export const SUBCOMMANDS: readonly Subcommand[] = Object.entries(GROUPS).flatMap(([group, entries]) =>
  Object.entries(entries).map(([name, { summary, load }]) => ({ name, group, summary, load })),
);

/**
 * The subcommands by purpose, in the order that help lists them. Each is loaded on demand, because they share few
 * dependencies.
 */

import type { Command } from 'commander';

/** Defines a subcommand, which calls `finished` with its exit code. */
export type Define = (finished: (exitCode: number) => void, argv: readonly string[]) => Command | Promise<Command>;

export interface Subcommand {
  readonly name: string;
  readonly group: string;
  /** Its line in `ordeal --help`, which has 80 columns. */
  readonly summary: string;
  load(): Promise<Define>;
}

type Row = readonly [summary: string, load: Subcommand['load']];

const GROUPS: { readonly [group: string]: { readonly [name: string]: Row } } = {
  Test: {
    init: [
      'set up a project: ordeal.yaml, a nightly job, or starter files',
      async () => (await import('./init.ts')).initCommand,
    ],
    run: [
      'run one trial: clients and faults, a verdict and a report',
      async () => (await import('./run/command.ts')).runCommand,
    ],
    hunt: [
      'run many short, varied trials until one finds a violation',
      async () => (await import('./hunt/command.ts')).huntCommand,
    ],
    cluster: [
      'use the built-in cluster by hand: put, get, kill, partition',
      async () => (await import('./cluster/command.ts')).clusterCommand,
    ],
    check: [
      'judge history files, from Jepsen or from your own tests',
      async () => (await import('./check/command.ts')).checkCommand,
    ],
    compare: [
      'run the same trial on several systems, and show what each lost',
      async () => (await import('./compare.ts')).compareCommand,
    ],
    isolation: [
      "show which anomalies a database's isolation levels allow",
      async () => (await import('./isolation.ts')).isolationCommand,
    ],
    maelstrom: [
      "test a Maelstrom node with Maelstrom's own command line",
      async () => (await import('./maelstrom.ts')).maelstromCommand,
    ],
  },
  Investigate: {
    show: ['list the stored trials, or print one', async () => (await import('./show.ts')).showCommand],
    logs: [
      "print the nodes' logs, merged with faults and operations",
      async () => (await import('./logs.ts')).logsCommand,
    ],
    report: ["write a trial's report again", async () => (await import('./report.ts')).reportCommand],
    shrink: [
      'make a failing trial or history smaller',
      async () => (await import('./shrink/command.ts')).shrinkCommand,
    ],
    repro: [
      'run a recorded trial again, to see whether it still fails',
      async () => (await import('./repro/command.ts')).reproCommand,
    ],
    export: [
      "print a trial's history, or write the whole trial to a file",
      async () => (await import('./export.ts')).exportCommand,
    ],
    import: [
      'add an exported trial or a history to the results folder',
      async () => (await import('./import.ts')).importCommand,
    ],
  },
  Automate: {
    nightly: [
      'run the CI job: regressions, trials and a hunt, within a budget',
      async () => (await import('./nightly/command.ts')).nightlyCommand,
    ],
    corpus: [
      'keep failures as regression tests, and run them',
      async () => (await import('./corpus.ts')).corpusCommand,
    ],
    merge: ["join the results of a nightly run's shards", async () => (await import('./merge.ts')).mergeCommand],
    worker: ['run trials that other machines put on a queue', async () => (await import('./worker.ts')).workerCommand],
    serve: [
      'serve web pages and an API to start, watch and compare trials',
      async () => (await import('./serve.ts')).serveCommand,
    ],
  },
  Manage: {
    prune: ['delete old trials from the results folder', async () => (await import('./prune.ts')).pruneCommand],
    doctor: ['check that this machine can run trials', async () => (await import('./doctor.ts')).doctorCommand],
    bugs: [
      'list the bugs that can be planted in the built-in cluster',
      async () => (await import('./bugs.ts')).bugsCommand,
    ],
  },
};

export const SUBCOMMANDS: readonly Subcommand[] = Object.entries(GROUPS).flatMap(([group, rows]) =>
  Object.entries(rows).map(([name, [summary, load]]) => ({ name, group, summary, load })),
);

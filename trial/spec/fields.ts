/**
 * The fields of a spec that flags set: for each its flag, help, parser and printer. Every printed command takes its
 * flags from here.
 */

import { isDeepStrictEqual } from 'node:util';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { traitsOf, WORLD_KINDS } from '../../world/traits.ts';
import { type OptionValues, withoutUndefined } from '../project/project.ts';
import { deletesByDefault } from './deletes.ts';
import {
  appendingFlag,
  durationFlag,
  durationRangeFlag,
  integerFlag,
  listFlag,
  numberFlag,
  settingFlag,
} from './flag-values.ts';
import type { CompleteSpec, SpecInput } from './schema.ts';
import { parseSpec } from './spec.ts';

export interface Field {
  /** As commander declares it. */
  readonly flag: string;
  readonly help: string;
  /** `before` is the value so far, if the flag is repeated. */
  parse?(text: string, before?: unknown): unknown;
  /** Turns the flag's value into the field's. */
  toField?(value: unknown): unknown;
  /** The words for a value. Default: the flag and the value. */
  print?(value: unknown, flag: string): string[];
}

const milliseconds = (ms: number): string => (ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`);
const whole = { parse: integerFlag };
const duration = { parse: durationFlag, print: (ms: number, flag: string) => [flag, milliseconds(ms)] };

export const FIELDS = {
  system: {
    flag: '--system <name>',
    help: 'system under test: a name or a file of your own (default: the one in ordeal.yaml, or raft, the built-in cluster)',
  },
  node: {
    flag: '--node <program>',
    help: 'a node that speaks the Maelstrom protocol (./node.py); implies --system maelstrom',
  },
  options: {
    flag: '--set <name=value>',
    help: "set one of the system's options; repeatable",
    parse: settingFlag,
    print: (options: OptionValues, flag) =>
      Object.entries(options).flatMap(([name, value]) => [flag, `${name}=${value}`]),
  },
  workload: { flag: '--workload <name>', help: 'what clients do: a name or a file of your own (default: register)' },
  model: {
    flag: '--model <name>',
    help: "model to check against: a name or a file of your own (default: the workload's)",
  },
  expect: {
    flag: '--expect <level>',
    help: "promise required to pass. For transactions, an isolation level (default: the system's); for registers, sequential-across-keys, sequential (per key), read-your-writes or monotonic-reads (default: linearizable); for jobs, exactly-once",
    parse: appendingFlag,
  },
  holdMs: {
    flag: '--hold-time <duration>',
    help: "how long a lease lasts; two holders within it are a violation. 0s: it never expires (default: the system's)",
    ...duration,
  },
  nodes: { flag: '--nodes <n>', help: 'size of the cluster (default: 5, unless the system sets its own)', ...whole },
  spares: {
    flag: '--spares <n>',
    help: 'spare nodes that can join the cluster (default: 0; 1 if disks are wiped or damaged)',
    ...whole,
  },
  faults: {
    flag: '--faults <list>',
    help: 'kinds of faults, "all" or "none"; with roles also kill:cache, partition:web-db (default: partition,kill,pause,clock, or fewer for some systems)',
    parse: listFlag,
    toField: (names: string[]) => (names.join() === 'none' ? [] : names),
    print: (names: string[], flag) => [flag, names.join() || 'none'],
  },
  seed: { flag: '--seed <n>', help: 'random seed (default: a new one, which is printed)', ...whole },
  world: { flag: '--world <kind>', help: `where it runs: ${WORLD_KINDS.join(' or ')} (default: processes)` },
  clients: { flag: '--clients <n>', help: 'concurrent clients (default: 15)', ...whole },
  readers: {
    flag: '--no-readers',
    help: 'let every client write (default: on processes with faults, up to one client of each node only reads)',
    toField: (readers: boolean) => (readers ? undefined : false),
    print: (readers: boolean, flag) => (readers ? [] : [flag]),
  },
  bursts: {
    flag: '--no-bursts',
    help: 'keep an even pace (default: on processes, clients now and then act all at once on one key)',
    toField: (bursts: boolean) => (bursts ? undefined : false),
    print: (bursts: boolean, flag) => (bursts ? [] : [flag]),
  },
  deletes: {
    flag: '--no-deletes',
    help: 'never delete a key (default: register and kv do, if the client has delete)',
    toField: (deletes: boolean) => (deletes ? undefined : false),
    print: (deletes: boolean, flag) => (deletes ? [] : [flag]),
  },
  ratePerSecond: {
    flag: '--rate <n>',
    help: 'total operations per second; 0: as fast as possible (default: 400; for jobs, 50)',
    parse: numberFlag,
  },
  keys: { flag: '--keys <n>', help: 'keys in use at the same time (default: 4)', ...whole },
  operationsPerKey: { flag: '--ops-per-key <n>', help: 'operations before a key is retired (default: 500)', ...whole },
  timeMs: {
    flag: '--time <duration>',
    help: 'how long clients and faults run (default: 20s; longer if failovers are slow)',
    ...duration,
  },
  faultTimeMs: {
    flag: '--fault-time <duration>',
    help: 'how long each fault lasts: 15s, or 5s-30s (default: short and long ones)',
    parse: durationRangeFlag,
    print: (range: number[], flag) => [flag, range.map(milliseconds).join('-')],
  },
  recoveryMs: {
    flag: '--recovery-time <duration>',
    help: 'how long the system may take to serve while no fault is active (default: 30s)',
    ...duration,
  },
  startMs: {
    flag: '--start-time <duration>',
    help: "how long a node may take to become ready (default: the system's, or 30s)",
    ...duration,
  },
  operationTimeoutMs: {
    flag: '--op-timeout <duration>',
    help: 'client timeout per operation (default: 1s)',
    ...duration,
  },
  reads: { flag: '--reads <how>', help: 'read-index or lease (default: read-index)' },
  bugs: {
    flag: '--bug <names>',
    help: 'switch planted bugs on',
    parse: listFlag,
    print: (names: string[], flag) => (names.length === 0 ? [] : [flag, names.join()]),
  },
  check: {
    flag: '--no-invariants',
    help: "judge only what clients saw, not the nodes' own state",
    toField: (invariants: boolean) => (invariants ? undefined : { invariants }),
    print: ({ invariants }: NonNullable<SpecInput['check']>, flag) => (invariants === false ? [flag] : []),
  },
} satisfies { readonly [name in keyof SpecInput | 'node']?: Field };

export type FieldName = keyof typeof FIELDS;
export type Fields = Partial<SpecInput>;

export const FIELD_NAMES = Object.keys(FIELDS) as FieldName[];

export const flagOf = (name: FieldName): string => FIELDS[name].flag.replace(/ .*/, '');

/** The flags that set these fields. */
export function flagsOf({ options: all, ...fields }: Fields): string[] {
  const { node, ...others } = all ?? {};
  const values = { ...fields, ...(fields.system === 'maelstrom' ? { node, options: others } : { options: all }) };
  return FIELD_NAMES.flatMap((name) => {
    const value = values[name as keyof typeof values];
    const { print = (one, flag) => [flag, String(one)] }: Field = FIELDS[name];
    return value === undefined ? [] : print(value, flagOf(name));
  });
}

/** A configuration could replace these, or a reader would miss them, so a command names them even at their defaults. */
const ALWAYS: readonly string[] = [
  'system',
  'options',
  'workload',
  'model',
  'expect',
  'nodes',
  'faults',
  'seed',
  'world',
];

/** The command that runs a spec whose schedule was drawn from its seed. */
export function runCommandOf(given: CompleteSpec): string {
  // Specs from before readers, bursts and deletes were the default have none.
  const older = { ...(given.faults.length > 0 && { readers: false }), bursts: false };
  const spec = {
    ...(traitsOf(given).hasRealTime && older),
    ...(deletesByDefault(given) && { deletes: false }),
    ...given,
  };
  const named = Object.entries(spec).filter(([name]) => name in FIELDS);
  let fields: Fields = Object.fromEntries(named);
  // A given time would take away the overtime, and change the schedule.
  if (spec.overtimeMs !== undefined) fields = { ...fields, timeMs: undefined };
  for (const [name] of named.filter(([one]) => !ALWAYS.includes(one))) {
    const fewer = { ...fields, [name]: undefined };
    if (gives(fewer, spec)) fields = fewer;
  }
  return ordealCommand('run', ...flagsOf(fields));
}

function gives(fields: Fields, spec: CompleteSpec): boolean {
  try {
    return isDeepStrictEqual(parseSpec({ ...withoutUndefined(fields), definitions: spec.definitions }), spec);
  } catch {
    return false;
  }
}

/**
 * The fields of a spec that flags set: for each its flag, help, parser and printer. Every printed command takes its
 * flags from here.
 */

import { isDeepStrictEqual } from 'node:util';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { NETWORK_MODES } from '../../world/hosts.ts';
import { isSimulated, WORLD_NAMES } from '../../world/name.ts';
import { type OptionOverrides, withoutUndefined } from '../project/project.ts';
import { deletesByDefault } from './deletes.ts';
import {
  joinRepeatedFlag,
  parseDurationFlag,
  parseDurationRangeFlag,
  parseIntegerFlag,
  parseListFlag,
  parseNumberFlag,
  parseSettingFlag,
} from './flag-values.ts';
import { chooseLeaseOptions } from './hold-time.ts';
import type { CompleteSpec, SpecInput } from './schema.ts';
import { parseSpec } from './spec.ts';
import { givenRecoveryMs } from './timing.ts';

export interface FlagDefinition {
  /** As commander declares it. */
  readonly flag: string;
  readonly help: string;
  readonly choices?: readonly string[];
  /** `before` is the value so far, if the flag is repeated. */
  parse?(text: string, before?: unknown): unknown;
  /** Turns the flag's value into the field's. */
  toField?(value: unknown): unknown;
  /** The command-line arguments for a value. Default: the flag and the value. */
  print?(value: unknown, flag: string): string[];
}

const formatMs = (ms: number): string => (ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`);
const integer = { parse: parseIntegerFlag };
const duration = { parse: parseDurationFlag, print: (ms: number, flag: string) => [flag, formatMs(ms)] };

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
    parse: parseSettingFlag,
    print: (options: OptionOverrides, flag) =>
      Object.entries(options).flatMap(([name, value]) => [flag, `${name}=${value}`]),
  },
  workload: { flag: '--workload <name>', help: 'what clients do: a name or a file of your own (default: register)' },
  model: {
    flag: '--model <name>',
    help: "model to check against: a name or a file of your own (default: the workload's)",
  },
  expect: {
    flag: '--expect <level>',
    help: "consistency model required to pass. For transactions, an isolation level (default: the system's); for registers, sequential-across-keys, sequential (per key), read-your-writes or monotonic-reads (default: linearizable); for a queue, at-least-once; for jobs, exactly-once",
    parse: joinRepeatedFlag,
  },
  holdMs: {
    flag: '--hold-time <duration>',
    help: "how long a lease lasts; two holders within it are a violation. 0s: it never expires (default: the system's)",
    ...duration,
  },
  nodes: { flag: '--nodes <n>', help: 'size of the cluster (default: 5, unless the system sets its own)', ...integer },
  spares: {
    flag: '--spares <n>',
    help: 'spare nodes that can join the cluster (default: 0; 1 if disks are wiped or damaged, where servers get one more node instead)',
    ...integer,
  },
  faults: {
    flag: '--faults <list>',
    help: 'kinds of faults, "all" or "none"; with roles also kill:cache, partition:web-db (default: partition,kill,pause,clock, or fewer for some systems)',
    parse: parseListFlag,
    toField: (names: string[]) => (names.join() === 'none' ? [] : names),
    print: (names: string[], flag) => [flag, names.join() || 'none'],
  },
  seed: { flag: '--seed <n>', help: 'random seed (default: a new one, which is printed)', ...integer },
  world: { flag: '--world <kind>', help: `where it runs: ${WORLD_NAMES.join(' or ')} (default: processes)` },
  network: {
    flag: '--network <kind>',
    help: "proxies: the nodes share a host, and Ordeal's proxies link them; namespaces: each node has its own address and host name (default: the system's, or proxies)",
    choices: NETWORK_MODES,
  },
  date: {
    flag: '--date <date>',
    help: 'simulated servers and programs start within an hour after this date: 2027-01-31T14:00Z, now, or legacy for 2025-01-01 (default: now, rounded up to a full hour)',
  },
  clients: { flag: '--clients <n>', help: 'concurrent clients (default: 15)', ...integer },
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
    help: 'never delete a key (default: register, lin-kv and kv delete keys if the client can, except when `ordeal run` simulates the built-in cluster)',
    toField: (deletes: boolean) => (deletes ? undefined : false),
    print: (deletes: boolean, flag) => (deletes ? [] : [flag]),
  },
  largeValues: {
    flag: '--no-large-values',
    help: 'keep keys and values short and few (default: some seeds of a hunt have long ones, and thousands of keys, within the limits of the system)',
    toField: (largeValues: boolean) => (largeValues ? undefined : false),
    print: (largeValues: boolean, flag) => (largeValues ? [] : [flag]),
  },
  ratePerSecond: {
    flag: '--rate <n>',
    help: 'total operations per second; 0: as fast as possible (default: 400; for jobs, 50)',
    parse: parseNumberFlag,
  },
  keys: { flag: '--keys <n>', help: 'keys in use at the same time (default: 4)', ...integer },
  operationsPerKey: {
    flag: '--ops-per-key <n>',
    help: 'operations before a key is retired (default: 500)',
    ...integer,
  },
  timeMs: {
    flag: '--time <duration>',
    help: 'how long clients and faults run (default: 20s; longer if failovers are slow)',
    ...duration,
  },
  faultTimeMs: {
    flag: '--fault-time <duration>',
    help: 'how long each fault lasts: 15s, or 5s-30s (default: short and long ones)',
    parse: parseDurationRangeFlag,
    print: (range: number[], flag) => [flag, range.map(formatMs).join('-')],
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
    parse: parseListFlag,
    print: (names: string[], flag) => (names.length === 0 ? [] : [flag, names.join()]),
  },
  check: {
    flag: '--no-invariants',
    help: "judge only what clients saw, not the nodes' own state",
    toField: (invariants: boolean) => (invariants ? undefined : { invariants }),
    print: ({ invariants }: NonNullable<SpecInput['check']>, flag) => (invariants === false ? [flag] : []),
  },
} satisfies { readonly [name in keyof SpecInput | 'node']?: FlagDefinition };

export type FieldName = keyof typeof FIELDS;
export type SpecFields = Partial<SpecInput>;

export const FIELD_NAMES = Object.keys(FIELDS) as FieldName[];

export const flagOf = (name: FieldName): string => FIELDS[name].flag.replace(/ .*/, '');

/** The flags that set these fields. */
export function formatFlags({ options: all, ...fields }: SpecFields): string[] {
  const { node, ...others } = all ?? {};
  const values = { ...fields, ...(fields.system === 'maelstrom' ? { node, options: others } : { options: all }) };
  return FIELD_NAMES.flatMap((name) => {
    const value = values[name as keyof typeof values];
    const { print = (plain, flag) => [flag, String(plain)] }: FlagDefinition = FIELDS[name];
    return value === undefined ? [] : print(value, flagOf(name));
  });
}

/** A configuration could replace these, or a reader would miss them, so a command names them even at their defaults. */
const ALWAYS_PRINTED: readonly string[] = [
  'system',
  'options',
  'workload',
  'model',
  'expect',
  'nodes',
  'faults',
  'seed',
  'world',
  'date',
];

/**
 * The `ordeal run` command for a spec whose schedule was drawn from its seed. Flags that change nothing are omitted.
 */
export function formatRunCommand(given: CompleteSpec): string {
  // A spec with a schedule has no readers, bursts or deletes unless it says so, but a command would have them.
  const plainClients = { ...(given.faults.length > 0 && { readers: false }), bursts: false };
  const spec = {
    ...(!isSimulated(given) && plainClients),
    ...(deletesByDefault(given) && { deletes: false }),
    ...given,
  };
  const named = Object.entries(spec).filter(([name]) => name in FIELDS);
  let fields: SpecFields = { ...Object.fromEntries(named), recoveryMs: givenRecoveryMs(spec) };
  // A given time would take away the overtime, and change the schedule.
  if (spec.overtimeMs !== undefined) fields = { ...fields, timeMs: undefined };
  for (const [name] of named.filter(([field]) => !ALWAYS_PRINTED.includes(field))) {
    const fewer = { ...fields, [name]: undefined };
    if (yieldsSameSpec(fewer, spec)) fields = fewer;
  }
  return ordealCommand('run', ...formatFlags(fields));
}

function yieldsSameSpec(fields: SpecFields, spec: CompleteSpec): boolean {
  try {
    const { version, definitions } = spec;
    // The command starts a new trial, which may get other options by default than a spec with a version.
    const options = { ...chooseLeaseOptions({ ...fields, definitions }), ...fields.options };
    return isDeepStrictEqual(parseSpec({ ...withoutUndefined(fields), options, version, definitions }), spec);
  } catch {
    return false;
  }
}

/** A case for each wrong verdict that Ordeal once gave, with only the fields that matter. */

import { type Case, HABITS, PLAIN_SPELLING, SETTINGS } from './case.ts';

const SIMULATED = { world: 'simulator' } as const;

export const FOUND_CASES: { readonly [what: string]: Partial<Case> } = {
  'garbage beside a contradiction': { ...SIMULATED, workload: 'counter', flaws: ['invents', 'garbage'] },
  'a log beside registers': { command: 'hunt', description: 'hooks', alsoOffers: 'log' },
  'an invariant that returns a list': { ...SIMULATED, invariant: 'list', breaksInvariant: true, quirks: ['slow'] },
  "a redundant flag beside the project's model": {
    ...SIMULATED,
    model: 'list',
    quirks: ['slow'],
    spelling: { ...PLAIN_SPELLING, inConfig: SETTINGS, isRedundant: true },
  },
  'a violation in the baseline alone': {
    command: 'repro-spec',
    description: 'hooks',
    flaws: ['invents'],
    flawedTrial: 1,
  },
  'a regression whose store refuses everything': {
    ...SIMULATED,
    command: 'corpus',
    description: 'maelstrom',
    flaws: ['refuses-everything'],
  },
  'a regression with little overlap and no deletes': {
    ...SIMULATED,
    command: 'corpus',
    quirks: ['busy'],
    offersDelete: true,
    model: 'list',
    seed: 736831,
  },
  'a partition of independent servers': { description: 'yaml', quirks: ['independent'], faults: ['partition'] },
  'servers that look independent, but talk over UDP': { description: 'javascript', mistake: 'peers-use-udp' },
  'a hook that does nothing': { description: 'hooks', mistake: 'hooks-do-nothing' },
  'a restart hook that does nothing': { description: 'hooks', mistake: 'hooks-never-heal', faults: ['kill'] },
  'a short pause that hits the node on which its target depends': {
    description: 'hooks',
    mistake: 'hooks-hit-first-node',
    faults: ['pause'],
    nodes: 2,
    seed: 581173,
  },
  'a model whose state is a Map': { ...SIMULATED, model: 'map', quirks: ['slow'] },
  'a model that returns null for "impossible"': { ...SIMULATED, mistake: 'model-returns-null', quirks: ['slow'] },
  'a text written to the disk': { ...SIMULATED, mistake: 'disk-gets-text' },
  'a hunt that gives up, on one thread and on three': {
    ...SIMULATED,
    command: 'hunt',
    trials: 3,
    invariant: 'error',
    breaksInvariant: true,
    switches: ['json', 'keep-going'],
    otherSpelling: { ...PLAIN_SPELLING, threads: 3 },
  },
  'a hunt too short for the classic scenarios': {
    description: 'javascript',
    command: 'hunt',
    faults: null,
    switches: ['classics'],
    seed: 3,
  },
  'a supervised server with a detached worker': {
    description: 'yaml',
    quirks: ['supervised', 'detaches-worker'],
    faults: ['kill'],
  },
  // With this seed, the kill hits the primary.
  'nodes that exit without their primary': { description: 'yaml', quirks: ['needs-primary'], seed: 4 },
  'a node that keeps exiting after healing': { description: 'javascript', flaws: ['keeps-exiting'], seed: 4 },
  'a lease that excludes nobody': { ...SIMULATED, flaws: ['grants-all'], lease: 'untimed' },
  'a lease without tokens': { ...SIMULATED, workload: 'lease', lease: 'tokenless' },
  'a hunt of a lease that expires in a pause': {
    description: 'yaml',
    command: 'hunt',
    workload: 'lease',
    lease: 'unnamed',
    faults: ['pause'],
  },
  'a node that the written-out members omit': { mistake: 'members-written-out' },
  'a member that cannot return with its data': { mistake: 'member-must-return-empty', seed: 2 },
  'a command that removes no member': { mistake: 'admin-cannot-remove', seed: 2 },
  'a restart from configuration files': { description: 'yaml', cluster: 'configured', faults: ['kill'] },
  'a find that does not repeat': { ...SIMULATED, command: 'hunt', flaws: ['invents'], flawedTrial: 2 },
  'a baseline that does not repeat': {
    ...SIMULATED,
    command: 'repro-spec',
    flaws: ['invents'],
    description: 'maelstrom',
    flawedTrial: 3,
  },
  'a model that fails only on the old record': {
    description: 'hooks',
    command: 'repro',
    mistake: 'model-returns-null',
  },
  'a night that cannot check the invariants': { command: 'nightly', invariant: 'and', faults: [], offersDelete: true },
  'a program that relies on a plausible machine': {
    description: 'maelstrom',
    habits: HABITS,
    inBothWorlds: true,
  },
  'a hunt of a program that is silent in the simulator': {
    description: 'maelstrom',
    command: 'hunt',
    whenSimulated: 'silent',
    quirks: ['slow'],
  },
  'a simulated server that writes to a new file elsewhere in each run': {
    description: 'javascript',
    world: 'simulator',
    flaws: ['invents'],
  },
  'a night of a Maelstrom node': { command: 'nightly', description: 'maelstrom', flaws: ['invents'] },
};

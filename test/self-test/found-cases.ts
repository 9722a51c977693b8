/** A case for each wrong verdict that Ordeal once gave, with only the fields that matter. */

import { type Case, HABITS, PLAIN_SPELLING, SETTINGS } from './case.ts';
import type { EXIT } from './run-case.ts';

export interface FoundCase {
  readonly fields: Partial<Case>;
  /**
   * The suite tries a case once. Without faults, a trial lasts half a second times this, and a busy machine needs more
   * than that.
   */
  readonly patience?: number;
  /**
   * The properties allow several outcomes. These two show that the command got as far as the decision that was wrong.
   */
  readonly outcome: keyof typeof EXIT;
  readonly says: RegExp;
}

export type FoundCases = { readonly [what: string]: FoundCase };

const SIMULATED = { world: 'simulator' } as const;
const CUT_IN_BOTH_WORLDS = { ...SIMULATED, description: 'javascript', faults: ['power'], inBothWorlds: true } as const;
const CHANGES_ROLE = {
  ...SIMULATED,
  description: 'javascript',
  flaws: ['stale'],
  quirks: ['changes-role'],
  faults: [],
} as const;

export const SIMULATED_NODES: FoundCases = {
  'a store that only hides its data for a while': {
    fields: { ...SIMULATED, flaws: ['hides-on-restart'] },
    outcome: 'violation',
    says: /Acknowledged write not found/,
  },
  'a correct store that limits the size of its answers': {
    fields: { ...SIMULATED, quirks: ['limits-answers'] },
    outcome: 'unknown',
    says: /read it in pages/,
  },
  'scans with deletes and kills': {
    fields: { ...SIMULATED, workload: 'scan', offersDelete: true, quirks: ['slow'], faults: ['kill'], nodes: 2 },
    outcome: 'pass',
    says: /^PASS/,
  },
  'scans of a store that forgets its data in a kill': {
    fields: { ...SIMULATED, workload: 'scan', flaws: ['forgets-on-restart'], faults: ['kill'] },
    outcome: 'violation',
    says: /Acknowledged write (lost|not found)/,
  },
  'scans that show deleted keys': {
    fields: { ...SIMULATED, workload: 'scan', flaws: ['ignores-deletes'], flawedAfter: 40 },
    outcome: 'violation',
    says: /scan of k\d+-[a-e].*delete/,
  },
  'a feed that compacts, with deletes and kills': {
    fields: { ...SIMULATED, workload: 'watch', offersDelete: true, quirks: ['slow'], faults: ['kill'], nodes: 2 },
    outcome: 'pass',
    says: /^PASS/,
  },
  'a feed that loses writes': {
    fields: { ...SIMULATED, workload: 'watch', flaws: ['loses'], flawedAfter: 40 },
    outcome: 'violation',
    says: /Change without an event/,
  },
  'a feed that ignores deletes': {
    fields: { ...SIMULATED, workload: 'watch', flaws: ['ignores-deletes'], flawedAfter: 40 },
    outcome: 'violation',
    says: /Change without an event/,
  },
  'garbage beside a contradiction': {
    fields: { ...SIMULATED, workload: 'counter', flaws: ['invents', 'garbage'] },
    outcome: 'violation',
    says: /also a malformed answer/,
  },
  'an invariant that returns a list': {
    fields: { ...SIMULATED, invariant: 'list', breaksInvariant: true, quirks: ['slow'] },
    outcome: 'broken',
    says: /not a text for a violation/,
  },
  "a redundant flag beside the project's model": {
    fields: {
      ...SIMULATED,
      model: 'list',
      quirks: ['slow'],
      spelling: { ...PLAIN_SPELLING, inConfig: SETTINGS, isRedundant: true },
    },
    outcome: 'pass',
    says: /^PASS/,
  },
  'a regression with little overlap and no deletes': {
    fields: {
      ...SIMULATED,
      command: 'corpus',
      quirks: ['busy'],
      offersDelete: true,
      model: 'list',
      seed: 736831,
    },
    outcome: 'pass',
    says: /No key was deleted/,
  },
  'a model whose state is a Map': {
    fields: { ...SIMULATED, model: 'map', quirks: ['slow'] },
    outcome: 'pass',
    says: /^PASS/,
  },
  'a model that returns null for "impossible"': {
    fields: { ...SIMULATED, mistake: 'model-returns-null', quirks: ['slow'] },
    outcome: 'broken',
    says: /null is a state/,
  },
  'a model that returns [ok, state]': {
    fields: { ...SIMULATED, mistake: 'model-returns-pair' },
    outcome: 'broken',
    says: /rejects no answer/,
  },
  'a model that forgets timeouts': {
    fields: { ...SIMULATED, mistake: 'model-forgets-timeouts', quirks: ['drops-replies', 'slow'] },
    patience: 8,
    outcome: 'broken',
    says: /forgets timeouts/,
  },
  'a text written to the disk': {
    fields: { ...SIMULATED, mistake: 'disk-gets-text' },
    outcome: 'broken',
    says: /must be a Uint8Array/,
  },
  'a hunt that gives up, on one thread and on three': {
    fields: {
      ...SIMULATED,
      command: 'hunt',
      trials: 3,
      invariant: 'error',
      breaksInvariant: true,
      switches: ['json', 'keep-going'],
      otherSpelling: { ...PLAIN_SPELLING, threads: 3 },
    },
    outcome: 'broken',
    says: /"seeds":3,/,
  },
  'a lease that excludes nobody': {
    fields: { ...SIMULATED, flaws: ['grants-all'], lease: 'untimed' },
    outcome: 'vacuous',
    says: /may exclude nobody/,
  },
  'a lease without tokens': {
    fields: { ...SIMULATED, workload: 'lease', lease: 'tokenless' },
    outcome: 'pass',
    says: /No lease had two holders/,
  },
  'a store that aborts in each checkpoint': {
    fields: { flaws: ['aborts-in-checkpoint'] },
    outcome: 'violation',
    says: /--no-large-values/,
  },
  'a busy store that loses its data in a checkpoint': {
    fields: { flaws: ['forgets-in-checkpoint'], quirks: ['busy'] },
    outcome: 'violation',
    says: /--no-large-values/,
  },
  'a store that refuses long keys and values': {
    fields: { ...SIMULATED, quirks: ['limits-sizes', 'slow'] },
    outcome: 'pass',
    says: /No keys over 64 bytes.*No values over 100 bytes/s,
  },
  'a store that loses some of the long keys that it takes': {
    fields: { ...SIMULATED, flaws: ['loses-long-keys'], quirks: ['limits-sizes'] },
    outcome: 'violation',
    says: /the key k\d+ had \d+ bytes/,
  },
  'a value that cannot be read at one length': {
    fields: { ...SIMULATED, flaws: ['hides-one-length'], quirks: ['slow'] },
    outcome: 'violation',
    says: /did not succeed/,
  },
  'a key that makes the store hang in the preflight': {
    fields: { ...SIMULATED, flaws: ['hangs-at-one-length'], quirks: ['slow'] },
    outcome: 'violation',
    says: /No progress/,
  },
  'a store that fills up': {
    fields: { ...SIMULATED, quirks: ['fills-up'] },
    outcome: 'unknown',
    says: /only full/,
  },
  'a compare-and-set that suits only numbers': {
    fields: { ...SIMULATED, quirks: ['compares-numbers', 'slow'] },
    outcome: 'pass',
    says: /No large values \(with a short text, a compare-and-set returned false/,
  },
  'a write that returns the previous value': {
    fields: { ...SIMULATED, description: 'defineNode', quirks: ['returns-previous', 'slow'] },
    outcome: 'pass',
    says: /No large values/,
  },
  'a follower that refuses a stream late': {
    fields: { ...SIMULATED, quirks: ['refuses-streams-late', 'slow'] },
    outcome: 'pass',
    says: /^PASS/,
  },
  'overlapping feeds that disagree': {
    fields: { ...SIMULATED, flaws: ['renumbers-events'] },
    outcome: 'violation',
    says: /revision/,
  },
  'keys beyond U+FFFF': {
    fields: { ...SIMULATED, workload: 'scan', ownWorkload: 'built-in-model', quirks: ['slow'] },
    outcome: 'pass',
    says: /^PASS/,
  },
  'a find that does not repeat': {
    fields: { ...SIMULATED, command: 'hunt', flaws: ['invents'], flawedTrial: 2 },
    outcome: 'broken',
    says: /1 violation/,
  },
};

export const SIMULATED_PROGRAMS: FoundCases = {
  'long values that are acknowledged and cannot be read': {
    fields: { ...SIMULATED, flaws: ['hides-long-values'] },
    outcome: 'violation',
    says: /^VIOLATION/,
  },
  'a wrong compare-and-set of long values': {
    fields: { ...SIMULATED, flaws: ['miscompares-long-values'] },
    outcome: 'violation',
    says: /^VIOLATION/,
  },
  'a store that fails every call after many keys': {
    fields: { ...SIMULATED, flaws: ['fails-after-many-keys'] },
    outcome: 'violation',
    says: /^VIOLATION/,
  },
  'followers that read no old key after a restart': {
    fields: { flaws: ['followers-hide-old-keys'] },
    outcome: 'violation',
    says: /^VIOLATION/,
  },
  'a node that outlasts the recovery time between two kills': {
    fields: { flaws: ['recovers-slowly-once'] },
    outcome: 'violation',
    says: /^VIOLATION/,
  },
  'a promised majority that never serves': {
    fields: { flaws: ['never-fails-over'] },
    outcome: 'violation',
    says: /^VIOLATION/,
  },
  'a hole in the log after a disk error': {
    fields: { flaws: ['leaves-hole-in-log'] },
    outcome: 'violation',
    says: /Acknowledged write lost/,
  },
  'an abort long after a disk error': {
    fields: { flaws: ['aborts-long-after-disk-error'] },
    outcome: 'violation',
    says: /shorter than its index/,
  },
  'a majority that serves only reads': {
    fields: { flaws: ['writes-need-all-nodes'] },
    outcome: 'violation',
    says: /no (write|cas) succeeded/,
  },
  'a node that hangs between two crashes': {
    fields: { flaws: ['hangs-after-one-restart'] },
    outcome: 'violation',
    says: /succeeded through n2/,
  },
  'a store that hangs at a long key, and compares its values as numbers': {
    fields: {
      ...SIMULATED,
      command: 'run-spec',
      description: 'javascript',
      flaws: ['hangs-at-one-length'],
      quirks: ['compares-numbers'],
    },
    outcome: 'violation',
    says: /No progress/,
  },
  'a node that hangs while it closes': {
    fields: { flaws: ['hangs-while-closing'] },
    outcome: 'unknown',
    says: /n2 stopped serving/,
  },
  'a node that hangs while it closes, and whose clients turn to another': {
    fields: { flaws: ['hangs-with-port-closed'] },
    outcome: 'unknown',
    says: /n2 stopped serving/,
  },
  'deletes that hang in the bulk load': {
    fields: { ...SIMULATED, flaws: ['hangs-on-long-deletes'] },
    outcome: 'unknown',
    says: /bulk keys were loaded/,
  },
  'an abort of a removed member': {
    fields: { ...SIMULATED, flaws: ['aborts-when-removed'] },
    outcome: 'violation',
    says: /Crash: .*SIGABRT/,
  },
  'an uncaught error while closing': {
    fields: { ...SIMULATED, description: 'javascript', flaws: ['throws-on-stop'] },
    outcome: 'unknown',
    says: /crashed while it closed/,
  },
  'sound servers that exit without their primary, in clean stops and pauses': {
    fields: { ...SIMULATED, description: 'javascript', quirks: ['needs-primary'], faults: ['clean-stop', 'pause'] },
    patience: 2,
    outcome: 'pass',
    says: /^PASS/,
  },
  'a role that changes after the last regular poll': { fields: CHANGES_ROLE, outcome: 'violation', says: /VIOLATION/ },
  'a client that falls out of step after a large answer': {
    fields: { description: 'javascript', mistake: 'client-falls-out-of-step' },
    outcome: 'unknown',
    says: /second read/,
  },
  'a server that needs its own host, with large values': {
    fields: { description: 'javascript', command: 'run-spec', quirks: ['needs-own-host', 'slow'] },
    outcome: 'pass',
    says: /^PASS/,
  },
  'servers that connect their UDP sockets before their peers are bound': {
    fields: { description: 'javascript', quirks: ['connects-udp', 'slow'] },
    outcome: 'pass',
    says: /^PASS/,
  },
  'a regression whose store refuses everything': {
    fields: {
      ...SIMULATED,
      command: 'corpus',
      description: 'maelstrom',
      flaws: ['refuses-everything'],
    },
    outcome: 'unknown',
    says: /entry could not be checked/,
  },
  'a baseline that does not repeat': {
    fields: {
      ...SIMULATED,
      command: 'repro-spec',
      flaws: ['invents'],
      description: 'maelstrom',
      flawedTrial: 3,
    },
    outcome: 'violation',
    says: /differs from the recorded trial/,
  },
  'a violation in the rerun with only the recorded variables': {
    fields: { ...SIMULATED, command: 'repro', flaws: ['invents'], description: 'javascript', flawedTrial: 3 },
    outcome: 'violation',
    says: /VIOLATION|violation/,
  },
  'a program that relies on a plausible machine': {
    fields: {
      description: 'maelstrom',
      habits: HABITS,
      inBothWorlds: true,
    },
    patience: 3,
    outcome: 'pass',
    says: /^PASS/,
  },
  'a hunt of a program that is silent in the simulator': {
    fields: {
      description: 'maelstrom',
      command: 'hunt',
      whenSimulated: 'silent',
      // A short trial of registers is vacuous if none of its few cas operations succeeds.
      workload: 'unique-ids',
      quirks: ['slow'],
    },
    patience: 2,
    outcome: 'pass',
    says: /Not simulated/,
  },
  'a program that exits only when simulated, and whose sequential calls never overlap on processes': {
    fields: {
      ...SIMULATED,
      description: 'maelstrom',
      expect: 'sequential',
      whenSimulated: 'exits',
      hasOneClient: true,
    },
    patience: 2,
    outcome: 'unknown',
    says: /The worlds disagree/,
  },
  'a simulated server that writes to a new file elsewhere in each run': {
    fields: {
      description: 'javascript',
      world: 'simulator',
      flaws: ['invents'],
    },
    outcome: 'violation',
    says: /Value never written/,
  },
};

export const ON_PROCESSES: FoundCases = {
  'a wrong scan in a hunt that names no workload': {
    fields: { flaws: ['scans-too-little'] },
    outcome: 'violation',
    says: /^VIOLATION/,
  },
  'a repeated event in a hunt that names no workload': {
    fields: { flaws: ['repeats-events'] },
    outcome: 'violation',
    says: /^VIOLATION/,
  },
  'a watch that includes its end': {
    fields: { flaws: ['watch-includes-end'] },
    outcome: 'violation',
    says: /^VIOLATION/,
  },
  'a hunt whose only seed has no fault': {
    fields: {
      description: 'javascript',
      command: 'hunt',
      faults: null,
      flaws: ['forgets-on-restart'],
      switches: ['classics'],
      seed: 3,
    },
    outcome: 'vacuous',
    says: /^VACUOUS/,
  },
  'a TypeError in the client after the preflight': {
    fields: { description: 'javascript', mistake: 'client-has-typo' },
    outcome: 'broken',
    says: /trimm is not a function/,
  },
  'a supervised server that forgets its data in a clean stop': {
    fields: { description: 'yaml', quirks: ['supervised'], flaws: ['forgets-on-stop'] },
    outcome: 'violation',
    says: /clean/,
  },
  'a log beside registers': {
    fields: { command: 'hunt', description: 'hooks', alsoOffers: 'log' },
    patience: 2,
    outcome: 'pass',
    says: /^PASS(?!.*(?:Left out:|Untested:|The workload)[^;.\n]*\blog\b)/s,
  },
  'servers that look independent, but talk over UDP': {
    fields: { description: 'javascript', mistake: 'peers-use-udp' },
    outcome: 'broken',
    says: /over UDP.*network: namespaces/s,
  },
  'servers that also connect to their peers directly, for an instant': {
    fields: { description: 'yaml', mistake: 'peers-learn-addresses' },
    outcome: 'broken',
    says: /at its own port.*network: namespaces/s,
  },
  'servers that go around a partition with UDP sockets that were connected early': {
    fields: { description: 'javascript', mistake: 'peers-connect-udp-early' },
    outcome: 'broken',
    says: /over UDP.*network: namespaces/s,
  },
  'servers that exit silently if a signal interrupts a connect that does not block': {
    fields: { description: 'javascript', quirks: ['has-watchdog', 'slow'], faults: ['partition'] },
    outcome: 'broken',
    says: /signal interrupted.*network: namespaces/s,
  },
  'servers that fail twice at their first start, as if they lacked privileges': {
    fields: { flaws: ['exits-at-start'], failedStarts: 2 },
    outcome: 'unknown',
    says: /started without them/,
  },
  'servers that exit once at their first start, beside another trial': {
    fields: {
      flaws: ['exits-at-start'],
      flawedTrial: 1,
      // With a model, no planning trial comes first.
      model: 'list',
      command: 'hunt',
      trials: 2,
      spelling: { ...PLAIN_SPELLING, threads: 2 },
    },
    outcome: 'broken',
    says: /started without them/,
  },
  'servers that complain of privileges at a restart, and then only read': {
    fields: { privileges: { neededAt: 'restart', without: 'only-reads', shownBy: 'complaint' } },
    outcome: 'broken',
    says: /from gaining privileges/,
  },
  'a restart hook that does nothing': {
    fields: { description: 'hooks', mistake: 'hooks-never-heal', faults: ['kill'] },
    outcome: 'broken',
    says: /try restart\(\) by hand/,
  },
  'a node that keeps exiting after healing': {
    // With this seed, the kill hits the primary.
    fields: { description: 'javascript', flaws: ['keeps-exiting'], seed: 4 },
    outcome: 'violation',
    says: /n2 exited unexpectedly/,
  },
  'a node that the written-out members omit': {
    fields: { mistake: 'members-written-out' },
    patience: 3,
    outcome: 'vacuous',
    says: /n3 served nothing/,
  },
  'a command that removes no member': {
    fields: { mistake: 'admin-cannot-remove', seed: 2 },
    outcome: 'vacuous',
    says: /never showed the members/,
  },
  'a restart from configuration files': {
    fields: { description: 'yaml', cluster: 'configured', faults: ['kill'] },
    outcome: 'pass',
    says: /that took effect/,
  },
  'a model that fails only on the old record': {
    fields: {
      description: 'hooks',
      command: 'repro',
      mistake: 'model-returns-null',
    },
    patience: 3,
    outcome: 'broken',
    says: /the changed model fails on the record/,
  },
  'a night that cannot check the invariants': {
    fields: { command: 'nightly', invariant: 'and', faults: [], offersDelete: true },
    patience: 3,
    outcome: 'pass',
    says: /invariants .* were not checked/,
  },
  'a night of a Maelstrom node': {
    fields: { command: 'nightly', description: 'maelstrom', flaws: ['invents'] },
    patience: 3,
    outcome: 'violation',
    says: /Value never written/,
  },
};

/** Only the nightly job runs these. In the suite, the tests named above each check the same behaviour. */
export const CHECKED_ELSEWHERE: { readonly [what: string]: Partial<Case> } = {
  // test/trial/polls
  'a role that changes at the end of a shrunk trial': { ...CHANGES_ROLE, command: 'hunt', switches: ['shrink'] },
  'a role that changes before a kill or a pause': { ...CHANGES_ROLE, faults: ['kill', 'pause'] },
  'a role that changes at the end of a trial on processes': { ...CHANGES_ROLE, world: 'processes' },
  // test/trial/ranges
  "a key's prefix in a user's answers": { description: 'hooks', workload: 'scan', ownWorkload: 'declared' },
  'a partly declared argument': { description: 'hooks', workload: 'scan', ownWorkload: 'misdeclared' },
  'an undeclared key under a usual name': { description: 'hooks', workload: 'scan', ownWorkload: 'borrows-name' },
  'a watch that takes a callback': { description: 'hooks', quirks: ['watch-takes-callback'] },
  // test/project/config-file
  'a piped configuration': { spelling: { ...PLAIN_SPELLING, inConfig: SETTINGS, configFile: 'piped.yaml' } },
  // test/world/processes/network/connection-watch
  'servers that need privileges': { privileges: { neededAt: 'every-start', without: 'exits', shownBy: 'both' } },
  'servers that wait for privileges at a restart': {
    privileges: { neededAt: 'restart', without: 'waits', shownBy: 'setuid' },
  },
  'servers that twice abort at their first start': { flaws: ['aborts-at-start'], failedStarts: 2 },
  // test/nemesis/faults/clean-stop
  'an abort while closing': { description: 'javascript', flaws: ['aborts-on-stop'] },
  // test/series/every-trial
  'a violation in the baseline alone': {
    command: 'repro-spec',
    description: 'hooks',
    flaws: ['invents'],
    flawedTrial: 1,
  },
  // test/systems/define/independent-nodes
  'a partition of independent servers': { description: 'yaml', quirks: ['independent'], faults: ['partition'] },
  // test/world/remote/hooks
  'a hook that does nothing': { description: 'hooks', mistake: 'hooks-do-nothing' },
  'a short pause that hits the node on which its target depends': {
    description: 'hooks',
    mistake: 'hooks-hit-first-node',
    faults: ['pause'],
    nodes: 2,
    seed: 581173,
  },
  // test/series/hunt/processes
  'a hunt too short for the standard scenarios': {
    description: 'javascript',
    command: 'hunt',
    faults: null,
    switches: ['classics'],
    seed: 3,
  },
  // test/world/processes/supervisor/descendants
  'a supervised server with a detached worker': {
    description: 'yaml',
    quirks: ['supervised', 'detaches-worker'],
    faults: ['kill'],
  },
  // test/world/processes/supervisor/restart-policy
  // With this seed, the kill hits the primary.
  'nodes that exit without their primary': { description: 'yaml', quirks: ['needs-primary'], seed: 4 },
  // test/trial/leases and test/checker/models/lease
  'a hunt of a lease that expires in a pause': {
    description: 'yaml',
    command: 'hunt',
    workload: 'lease',
    lease: 'unnamed',
    faults: ['pause'],
  },
  // test/world/simulator/servers/lifecycle
  'a member that cannot return with its data': { mistake: 'member-must-return-empty', seed: 2 },
  // test/nemesis/faults/machine/data-elsewhere
  'a simulated power cut that hits only diagnostic output': {
    ...SIMULATED,
    mistake: 'data-elsewhere',
    diagnostics: 'unsynced',
  },
  'a power cut on processes that hits only diagnostic output': { mistake: 'data-elsewhere', diagnostics: 'unsynced' },
  // test/world/simulator/servers/disk and test/world/processes/disk
  'a written file that is never synced': { ...CUT_IN_BOTH_WORLDS, dataFile: 'written', flaws: ['skips-syncs'] },
  'a mapped file that is never synced': { ...CUT_IN_BOTH_WORLDS, dataFile: 'mapped', flaws: ['skips-syncs'] },
  'a mapped file that is synced page by page': { ...CUT_IN_BOTH_WORLDS, dataFile: 'mapped' },
  // test/systems/define/client/user-client
  'a write that returns false': { description: 'javascript', mistake: 'client-returns-false' },
  // test/series/repro/nearby-failure
  'a corpus entry whose own seed no longer fails': { ...SIMULATED, command: 'repro-entry', quirks: ['slow'] },
};

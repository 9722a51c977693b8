/** The found cases that run on real processes. */

import type { FoundCases } from './found-case.ts';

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
      seed: 1,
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
    says: /^PASS(?!.*(?:Untested workloads:|The workload)[^;.\n]*\blog\b)/s,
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
  'a restart hook that does nothing': {
    fields: { description: 'hooks', mistake: 'hooks-never-heal', faults: ['kill'] },
    outcome: 'broken',
    says: /try restart\(\) by hand/,
  },
  'a node that keeps exiting after healing': {
    // With this seed, the kill hits the primary.
    fields: { description: 'javascript', flaws: ['keeps-exiting'], seed: 4 },
    outcome: 'violation',
    says: /n2 crashed with/,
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
    says: /[Uu]nchecked invariants: /,
  },
  'a night of a Maelstrom node': {
    fields: { command: 'nightly', description: 'maelstrom', flaws: ['invents'] },
    patience: 3,
    outcome: 'violation',
    says: /Value never written/,
  },
};

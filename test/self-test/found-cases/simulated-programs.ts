/** The found cases that run real programs in the simulator. */

import { HABITS } from '../case.ts';
import { CHANGES_ROLE, type FoundCases, SIMULATED } from './found-case.ts';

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
    outcome: 'broken',
    says: /limits: \{ keyCount: /,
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
      statesLimits: false,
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
    outcome: 'broken',
    says: /without any fault, delete\(/,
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
    outcome: 'broken',
    says: /without any fault, read\(.*cannot be parsed/,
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
    says: /Untested worlds: simulator/,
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

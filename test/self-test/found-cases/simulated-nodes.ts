/** The found cases that run nodes in the simulator. */

import { PLAIN_SPELLING, SETTINGS } from '../case.ts';
import { type FoundCases, SIMULATED } from './found-case.ts';

export const SIMULATED_NODES: FoundCases = {
  'a store that only hides its data for a while': {
    fields: { ...SIMULATED, flaws: ['hides-on-restart'] },
    outcome: 'violation',
    says: /Acknowledged write not found/,
  },
  'a correct store that limits the size of its answers': {
    fields: { ...SIMULATED, quirks: ['limits-answers'] },
    outcome: 'pass',
    says: /^PASS/,
  },
  'a limit on answers that is not stated': {
    fields: { ...SIMULATED, quirks: ['limits-answers'], statesLimits: false },
    outcome: 'broken',
    says: /add this to the system: limits: /,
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
    says: /Untested methods: .*delete \(/,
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
    says: /state how long a hold lasts/,
  },
  'a lease without tokens': {
    fields: { ...SIMULATED, workload: 'lease', lease: 'tokenless' },
    outcome: 'pass',
    says: /No lease had two holders/,
  },
  'a store that aborts in each checkpoint': {
    fields: { flaws: ['aborts-in-checkpoint'] },
    outcome: 'violation',
    says: /under "limits"/,
  },
  'a busy store that loses its data in a checkpoint': {
    fields: { flaws: ['forgets-in-checkpoint'], quirks: ['busy'] },
    outcome: 'violation',
    says: /under "limits"/,
  },
  'a store that states its longest keys and values': {
    fields: { ...SIMULATED, quirks: ['limits-sizes', 'slow'] },
    outcome: 'pass',
    says: /^PASS/,
  },
  'a client that answers long keys and values with NotDone': {
    fields: { ...SIMULATED, quirks: ['limits-sizes', 'slow'], statesLimits: false },
    outcome: 'pass',
    says: /gaps.*\b64\b.*\b100\b/s,
  },
  'a store that states that only its leader serves': {
    fields: { ...SIMULATED, quirks: ['only-primary-serves', 'slow'], nodes: 3, faults: ['kill'] },
    outcome: 'pass',
    says: /^PASS/,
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
    fields: { ...SIMULATED, quirks: ['fills-up'], statesLimits: false },
    outcome: 'broken',
    says: /add this to the system: limits: /,
  },
  'a compare-and-set that suits only numbers': {
    fields: { ...SIMULATED, quirks: ['compares-numbers', 'slow'] },
    outcome: 'pass',
    says: /^PASS/,
  },
  'a store that does not state that it takes only numbers': {
    fields: { ...SIMULATED, quirks: ['compares-numbers', 'slow'], statesLimits: false },
    outcome: 'broken',
    says: /limits: \{ valueBytes: 0 \}/,
  },
  'a write that returns the previous value': {
    fields: { ...SIMULATED, description: 'defineNode', quirks: ['returns-previous', 'slow'] },
    outcome: 'pass',
    says: /^PASS/,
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

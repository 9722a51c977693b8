import { type Case, PLAIN_SPELLING, SETTINGS } from '../case.ts';
import { CHANGES_ROLE, CUT_IN_BOTH_WORLDS, SIMULATED } from './found-case.ts';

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

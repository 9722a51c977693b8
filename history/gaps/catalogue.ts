/**
 * Every gap that a pass can have, the most important first: what was not tested, and what to do about it.
 *
 * A gap is something that Ordeal did not try, or that the store lawfully refused. A failed read of acknowledged data, a
 * crash and a missed deadline are never gaps: they have a reason (../reasons/), and their trial does not pass.
 */

import { formatCount, joinWithAnd, pluralize } from '../../runtime/text.ts';
import { ADD_NAMESPACES } from '../reasons/peers.ts';

type Names = readonly string[];
type Wording = readonly [text: string, remedy: string];

const HUNT_LONGER = 'hunt with a longer --budget';
const RAISE_BUDGET = 'raise --budget';
const ADD_LOAD = 'raise --rate or --time';

export const GAPS = {
  // The test misses a whole part of the store.
  'no-hunt': (isOff: boolean) =>
    isOff ? ['no hunt ran', 'raise hunt.share above 0'] : ['no time was left for a hunt', RAISE_BUDGET],
  'peers-unconnected': () => ['no peer connected', `if the nodes talk to each other, ${ADD_NAMESPACES}`],
  'writes-unspread': () => ["no node saw another node's write", 'check that the nodes form one cluster'],
  'no-fault': (isImported: boolean) => [
    'no fault was recorded',
    isImported ? 'record a history under faults' : 'name some with --faults',
  ],
  'no-fault-possible': () => ['no fault can reach this system', 'give it hooks such as kill and restart, or a command'],
  'only-script': () => ['only the calls of a script ran', 'run a workload to test more'],
  'one-scenario': (name: string) => [`only the scenario ${name} ran`, 'hunt without --scenario'],
  'only-typed': () => ['operations were typed one at a time', 'use `ordeal run` for concurrent clients'],
  'exclusion-unchecked': () => [
    'exclusion was not checked, only the tokens',
    'state how long a hold lasts, with holdMs or --hold-time',
  ],
  'no-failover': (knows: 'nothing' | 'only promise' | 'promise' | 'leader' | 'failover time') => [
    'no failover was seen',
    {
      nothing: 'if the store has a leader, report it in status, and test with kill or partition',
      'only promise': 'report the leader in status, and hunt with kill among the faults',
      promise: 'hunt with kill among the faults, which keeps the leader down until the others serve',
      leader: 'test with kill or partition; to require a failover, set majorityServes: true',
      'failover time': 'test with kill or partition, or raise failoverMs; to require one, set majorityServes: true',
    }[knows],
  ],
  'newly-silent': (nodes: Names, date: string) => [
    `no client was served through ${joinWithAnd(nodes)}, unlike in the nightly run of ${date}`,
    'check that this is intended',
  ],
  'closing-untested': (what: string) => [what, 'make the node exit on SIGTERM, even while clients are connected'],
  'fault-without-effect': (name: string, what: string) => [
    what,
    `try it alone with \`ordeal run --faults ${name}\`, or leave it out if it cannot apply`,
  ],
  untested: (names: Names) => [`untested: ${names.join(', ')}`, HUNT_LONGER],
  'scenarios-missed': (names: Names, budgetSeconds: number, limits: Names) => [
    `no time for the standard scenarios ${names.join(', ')}`,
    `give the hunt a budget of ${budgetSeconds} s${limits.length === 0 ? '' : `, and drop ${joinWithAnd(limits)}`}`,
  ],
  'faults-unused': (names: Names) => [
    `faults that took effect in no trial: ${names.join(', ')}`,
    'add them to a matrix, or raise --budget if it has them',
  ],
  'items-omitted': (what: string) => [`left out: ${what}`, RAISE_BUDGET],
  'fault-unavailable': (name: string) => [`the platform lacks the fault ${name}`, '`ordeal doctor` says what it needs'],
  'no-restart': () => ['no node restarted', 'add the fault kill'],
  'no-power-loss': () => ['unsynced data was not dropped', 'add the fault power'],
  'too-short-to-simulate': () => [
    'the hunt was too short for the simulator, so no crash was aimed at a change of a file',
    RAISE_BUDGET,
  ],
  'no-checkpoint': () => [
    'no checkpoint was tested, because the store only appended to its files',
    'lower its thresholds, or make admin.compact start one',
  ],
  'clients-keep-state': () => [
    'no aged store was crashed, because the clients failed once they had started again',
    'keep what the system file must remember in the store or in a file, and not in a variable',
  ],
  'shapes-untried': (kinds: Names, limit: string | null) => [
    `${joinWithAnd(kinds)} were not tested`,
    limit === null ? HUNT_LONGER : `drop ${limit}, which leaves no room for them`,
  ],
  'nothing-read': () => ['nothing was read at the end', 'give the workload final operations'],
  'invariants-unchecked': (names: Names, areOff: boolean) => [
    `the node's invariants (${names.map((name) => `"${name}"`).join(', ')}) were not checked`,
    areOff ? 'turn them on' : 'use --world simulator',
  ],

  // A fault missed some of its work.
  'peers-silent': () => [
    'the nodes sent each other nothing, so network faults had nothing to act on',
    'if they are independent, leave those faults out',
  ],
  'partition-idle': () => ['no partition dropped a message', ADD_LOAD],
  'roles-spared': (roles: Names) => [`no fault hit ${roles.join(', ')}`, `aim one, as with --faults kill:${roles[0]}`],
  'nodes-unconnected': (nodes: Names) => [
    `no other node exchanged anything with ${joinWithAnd(nodes)}`,
    'check the addresses in the command',
  ],
  'bypass-unseen': (unwatched: Names | null) => [
    unwatched === null
      ? 'the platform hides whether a node bypassed a partition'
      : `Ordeal could not watch every connection of ${joinWithAnd(unwatched)}, so some may have bypassed a network fault`,
    unwatched === null
      ? 'test on Linux'
      : 'use --network namespaces or, if the system has needsSetuid, remove that and run Ordeal as root',
  ],
  'target-unproved': (kind: string) => [
    `a ${kind} may have hit another node than its target: several fell silent together`,
    'try the hook by hand',
  ],
  'files-spared': (files: string) => [`power cuts spared ${files}`, "keep all data in the node's directory"],
  'site-missed': (site: string, hasOthers: boolean) => [
    `no node came to the crash site "${site}"${hasOthers ? ', among others' : ''}`,
    'hunt to find the current sites',
  ],
  'message-type-idle': (type: string, what: 'stopped no message' | 'met no election') => [
    `a message-type fault for ${JSON.stringify(type)} ${what}`,
    'check its type and its time',
  ],
  'fault-differs': (how: string) => [`unlike in the recorded trial, ${how}`, 'run it again'],
  'fault-idle-as-recorded': (name: string) => [
    `the fault ${name} had no effect, as in the recorded trial`,
    'hunt with it',
  ],
  'variables-unrecorded': () => [
    'on processes, inherited variables are not recorded',
    'set those that the failure needs',
  ],

  // Some calls were not sent, or were lawfully refused.
  'workload-unchosen': (names: Names) => [`left out: ${names.join(', ')}`, 'hunt each with --workload'],
  'methods-uncalled': (names: Names) => [
    `never called: ${names.join(', ')}`,
    'hunt longer, or name their workload with --workload',
  ],
  'no-overlap': () => ['hardly any operations overlapped', 'raise --rate or --clients'],
  'no-pair-overlapped': () => ['no two operations on one key overlapped', 'use more clients on fewer keys'],
  'no-delete': (why: string) => [`no key was deleted (${why})`, "check the client's delete, or test longer"],
  'no-renewal': (why: string) => [`no lease was renewed, because ${why}`, 'change that to test renewals'],
  'shape-refused': (what: string) => [what, 'if that is intended, state it in the system under "limits"'],
  'operations-skipped': (names: Names) => [
    `the client has no method for the workload's ${names.join(', ')}`,
    'add it if the store has one',
  ],
  'nodes-idle': (nodes: Names) => [
    `no client was served through ${joinWithAnd(nodes)} while the workload ran`,
    'if not only the leader should serve, read the logs',
  ],
  'light-load': (sent: number, planned: number) => [
    `the load was light, with ${formatCount(sent)} of ${formatCount(planned)} planned operations sent`,
    'lower --rate, or add --clients',
  ],

  // More could be tried elsewhere, or with more time.
  'not-simulated': (why: string) => [`not simulated, so a failure may not reproduce: ${why}`, 'try --world simulator'],
  'datagrams-dropped': (count: number, addresses: Names) => [
    `datagrams to addresses outside the trial were dropped: ${count} (${addresses.join(', ')})`,
    'if they matter, use --world processes',
  ],
  'threads-uninterrupted': () => ['no thread was interrupted between system calls', 'use --world processes'],
  'no-canary': () => ['no canary tested the checker', 'add `canaries: [{ bug: follower-read }]` to the configuration'],
  'trials-shortened': () => ['trials were shortened to fit the budget', RAISE_BUDGET],
  'faults-idle': (count: number) => [`${pluralize(count, 'fault')} showed no effect`, ADD_LOAD],
  'states-unreached': (count: number) => [`${pluralize(count, 'rare state')} not reached`, HUNT_LONGER],
  'seeds-stopped': (count: number) => [`${pluralize(count, 'seed')} did not end within the budget`, HUNT_LONGER],
} satisfies { readonly [code: string]: (...data: never[]) => Wording };

export type GapCode = keyof typeof GAPS;

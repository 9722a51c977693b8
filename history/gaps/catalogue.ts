/**
 * Every gap that a pass can have, the most important first: what was not tested, and what to do about it.
 *
 * Most entries are kinds of thing that can be planned and done, such as faults or methods. They word the list of those
 * that were not done (gap.ts). A failed read of acknowledged data, a crash and a missed deadline are never gaps: they
 * have a reason (../reasons/), and their trial does not pass.
 */

import { formatCount, joinWithAnd } from '../../runtime/text.ts';
import { ADD_NAMESPACES } from '../reasons/peers.ts';

type Names = readonly string[];
type Wording = readonly [text: string, remedy: string];

/** What was planned and not done. */
export interface Missing {
  /** All names, each with its reason if that is known. */
  readonly list: string;
  /** A name for an example. */
  readonly first: string;
  /** The reason for each name, or ''. */
  readonly reasons: Names;
}

/** By the reason why a method was not called. */
const METHOD_REMEDIES: { readonly [reason: string]: string } = {
  'deletes are off': 'to test deletes, run `ordeal hunt` without --no-deletes',
  'the client lacks it': 'add the missing methods to the client, if the store has them',
  'the model may not know delete': 'to test deletes, use a built-in model that has them',
  'the workload sent no delete': 'make the workload delete keys',
};

export const GAPS = {
  'no-hunt': () => ['no hunt ran', 'raise hunt.share above 0'],
  links: ({ list }: Missing) => [
    `not seen between the nodes: ${list}`,
    `check that they form one cluster; if they find each other by themselves, ${ADD_NAMESPACES}`,
  ],
  'no-fault': () => ['no fault was recorded', 'use --faults, with a command or hooks such as kill and restart'],
  'clients-keep-state': () => [
    'no aged store was crashed, because the clients failed once they had started again',
    'keep what the system file must remember in the store or in a file, and not in a variable',
  ],
  'exclusion-unchecked': () => [
    'exclusion was not checked, only the tokens',
    'state how long a hold lasts, with holdMs or --hold-time',
  ],
  'no-failover': (reportsLeader: boolean, isPromised: boolean) => [
    'no failover was seen',
    `${reportsLeader ? '' : 'if the store has a leader, report it in status, and '}test with kill or partition` +
      (reportsLeader && !isPromised ? '; to require a failover, set majorityServes: true' : ''),
  ],
  effects: ({ list }: Missing) => [
    `faults that missed their effect: ${list}`,
    'try each alone with `ordeal run --faults`, at a higher --rate or --time, or leave it out if it cannot apply',
  ],
  faults: ({ list }: Missing) => [`untested faults: ${list}`, 'add them to the faults, or test longer'],
  scenarios: ({ list }: Missing) => [`untested scenarios: ${list}`, 'hunt with a longer --budget'],
  items: ({ list }: Missing) => [`left out: ${list}`, 'raise --budget'],
  'platform-faults': ({ list }: Missing) => [
    `faults that the platform lacks: ${list}`,
    '`ordeal doctor` says what they need',
  ],
  'no-checkpoint': () => [
    'no checkpoint was tested, because the store only appended to its files',
    'lower its thresholds, or make admin.compact start one',
  ],
  workloads: ({ list, first }: Missing) => [
    `untested workloads: ${list}`,
    `test each by name, as with \`ordeal hunt --workload ${first}\``,
  ],
  shapes: ({ list }: Missing) => [
    `untested data: ${list}`,
    'hunt with a longer --budget, or state under "limits" what the store does not take',
  ],
  'nothing-read': () => ['nothing was read at the end', 'give the workload final operations'],
  invariants: ({ list }: Missing) => [`unchecked invariants: ${list}`, 'use --world simulator, with invariants on'],
  'bypass-unseen': (unwatched: Names | null) => [
    unwatched === null
      ? 'the platform hides whether a node bypassed a partition'
      : `Ordeal could not watch every connection of ${joinWithAnd(unwatched)}, so some may have bypassed a network fault`,
    unwatched === null
      ? 'test on Linux'
      : 'use --network namespaces or, if the system has needsSetuid, remove that and run Ordeal as root',
  ],
  targets: ({ list }: Missing) => [
    `faults that may have hit another node than their target, as several fell silent together: ${list}`,
    'try the hook by hand',
  ],
  'files-spared': (files: string) => [`power cuts spared ${files}`, "keep all data in the node's directory"],
  sites: ({ list }: Missing) => [`crash sites that no node came to: ${list}`, 'hunt to find the current sites'],
  'fault-differs': (how: string) => [`unlike in the recorded trial, ${how}`, 'replay it'],
  'variables-unrecorded': () => [
    'on processes, inherited variables are not recorded',
    'set those that the failure needs',
  ],
  methods: ({ list, reasons }: Missing) => [
    `untested methods: ${list}`,
    [
      ...new Set(reasons.map((why) => METHOD_REMEDIES[why] ?? 'test longer, or choose a --workload that calls them')),
    ].join('; '),
  ],
  'no-overlap': () => ['hardly any operations overlapped', 'raise --rate or --clients'],
  'no-renewal': (why: string) => [`no lease was renewed, because ${why}`, 'change that to test renewals'],
  nodes: ({ list }: Missing) => [
    `no client was served through ${list} while the workload ran`,
    'if not only the leader should serve, read the logs',
  ],
  'light-load': (sent: number, planned: number) => [
    `the load was light, with ${formatCount(sent)} of ${formatCount(planned)} planned operations sent`,
    'lower --rate, or add --clients',
  ],
  worlds: ({ list, first }: Missing) => [`untested worlds: ${list}`, `try --world ${first}`],
  'no-canary': () => ['no canary tested the checker', 'add `canaries: [{ bug: follower-read }]` to the configuration'],
} satisfies { readonly [code: string]: (...data: never[]) => Wording };

export type GapCode = keyof typeof GAPS;

/** A kind of thing that can be planned and done. */
export type GapKind = { [Code in GapCode]: Parameters<(typeof GAPS)[Code]> extends [Missing] ? Code : never }[GapCode];

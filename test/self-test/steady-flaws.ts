/** The command and the spec that each steady flaw needs in order to show. */

import { SECOND } from '../../history/time-units.ts';
import { type Case, CRITICAL_SIZES, STEADY_FLAWS, type SteadyFlaw } from './case.ts';

interface Setup {
  readonly fields: Partial<Case>;
  readonly spec?: object;
}

const buildFault = (kind: string, fromSecond: number, seconds: number, node: string, params: object = {}) => ({
  kind,
  at: fromSecond * SECOND,
  durationNs: seconds * SECOND,
  asked: { target: 'one', order: [node], ...params },
});

type PlannedFault = ReturnType<typeof buildFault> & { readonly awaitServiceNs?: number };

const scheduled = (nodes: number, seconds: number, schedule: readonly PlannedFault[], more: object = {}): Setup => ({
  fields: {
    command: 'run-spec',
    faults: [schedule[0]?.kind === 'clean-stop' ? 'clean-stop' : 'kill'],
    nodes,
    world: 'simulator',
  },
  spec: { faults: undefined, timeMs: 1000 * seconds, ratePerSecond: 60, schedule, ...more },
});

/** A hunt of registers, whose client has the methods of another workload too. Its first seed draws that one. */
const offering = (alsoOffers: Case['workload']): Setup => ({
  fields: { command: 'hunt', alsoOffers, faults: [], world: 'processes', seed: 2, switches: [] },
});

/** The primary's stop counts, so the trial is not vacuous. */
const TWO_STOPS = scheduled(2, 4, [
  buildFault('clean-stop', 0.5, 0.25, 'n1'),
  buildFault('clean-stop', 2.5, 0.25, 'n2'),
]);

const SETUPS: Readonly<Record<SteadyFlaw, Setup>> = {
  'hides-long-values': { fields: {} },
  'miscompares-long-values': { fields: {} },
  'fails-after-many-keys': { fields: {}, spec: { shapes: { bulkKeys: 2 * CRITICAL_SIZES.manyKeys } } },
  'hangs-on-long-deletes': {
    fields: { offersDelete: true },
    spec: { deletes: true, shapes: { bulkKeys: 16, bulkKeyBytes: [16, 64] } },
  },
  'scans-too-little': offering('scan'),
  'repeats-events': offering('watch'),
  'watch-includes-end': offering('watch'),
  'followers-hide-old-keys': scheduled(3, 2, [buildFault('kill', 1, 0.25, 'n2')], {
    writeOnceKeys: true,
    examineReplicas: { restart: true },
  }),
  'recovers-slowly-once': scheduled(2, 10, [buildFault('kill', 1, 0.25, 'n2'), buildFault('kill', 9, 0.25, 'n2')]),
  'never-fails-over': scheduled(3, 9, [buildFault('kill', 1, 7, 'n1')], { keys: 1, bursts: true }),
  'leaves-hole-in-log': scheduled(
    1,
    3,
    [buildFault('disk', 0.5, 0.25, 'n1', { kind: 'write-error' }), buildFault('kill', 2, 0.25, 'n1')],
    { writeOnceKeys: true },
  ),
  'aborts-long-after-disk-error': scheduled(1, 6, [buildFault('disk', 0.5, 0.25, 'n1', { kind: 'write-error' })]),
  'writes-need-all-nodes': scheduled(3, 9, [buildFault('kill', 1, 7, 'n3')], { keys: 1, bursts: true }),
  'hangs-after-one-restart': scheduled(2, 3, [
    buildFault('kill', 1, 0.25, 'n2'),
    { ...buildFault('kill', 2, 0.25, 'n2'), awaitServiceNs: 3 * SECOND },
  ]),
  'hangs-while-closing': TWO_STOPS,
  'hangs-with-port-closed': { ...TWO_STOPS, fields: { ...TWO_STOPS.fields, description: 'javascript' } },
};

export const steadyFlawOf = ({ flaws }: Case): SteadyFlaw | undefined =>
  STEADY_FLAWS.find((flaw) => flaws.includes(flaw));

/** Leaves out whatever could keep the flaw from showing. */
export function withRoomForSteadyFlaw(drawn: Case): Case {
  const flaw = steadyFlawOf(drawn);
  if (flaw === undefined) return drawn;
  return {
    ...drawn,
    flaws: [flaw],
    flawedTrial: null,
    quirks: drawn.quirks.filter((quirk) => quirk === 'slow'),
    description: drawn.description === 'yaml' ? 'yaml' : 'javascript',
    cluster: null,
    workload: 'register',
    offersDelete: false,
    model: null,
    inBothWorlds: false,
    ...SETUPS[flaw].fields,
  };
}

export function steadyFlawSpecOf(one: Case): object | undefined {
  const flaw = steadyFlawOf(one);
  return flaw && SETUPS[flaw].spec;
}

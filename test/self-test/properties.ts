/**
 * What must hold of every command. A property returns what is wrong, or null. None of them knows of a particular bug.
 */

import { isDeepStrictEqual } from 'node:util';
import { hasReason } from '../../history/reasons/reason.ts';
import { MS } from '../../history/time-units.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { dropRecordedTargets } from '../../nemesis/rerun/targeting.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import {
  bypassesLinks,
  type Case,
  CLUSTER_OF,
  FAULTS,
  LABELS,
  type Mistake,
  offeredWorkloads,
  repeatsFailure,
  STORE,
  simulatesServers,
  statesHoldTime,
} from './case.ts';
import { whyLossIsUntrue } from './oracle/claims.ts';
import { whyNotGreen } from './oracle/naive-verdict.ts';
import { whyRoleIsUntrue } from './oracle/roles.ts';
import { wasFelt } from './oracle/truth.ts';
import { EXIT, type Run, type StoredTrial } from './run-case.ts';
import { steadyFlawOf } from './steady-flaws.ts';
import { isWorker } from './store/worker.ts';

/** Ordeal meets these outside the user's code, so they are in no journal. */
const ALWAYS_MET: readonly (Mistake | null)[] = [
  'two-configs',
  'misspelt-field',
  'missing-program',
  ...(Object.keys(CLUSTER_OF) as Mistake[]),
];

/** These spoil only some faults. The properties about faults decide whether a pass claims too much. */
const MAY_PASS: readonly (Mistake | null)[] = [
  'member-must-return-empty',
  'hooks-do-nothing',
  'hooks-hit-first-node',
  'hooks-never-heal',
  'peers-use-udp',
  'peers-learn-addresses',
  'peers-connect-udp-early',
  'data-elsewhere',
  // It only rules out orders, so a pass is still right.
  'model-forgets-timeouts',
];

/** More than the failure's own seed and the short trials with which Ordeal probes a store. */
const COURSES_MIN = 4;

const passed = ({ exitCode }: Run): boolean => exitCode === EXIT.pass;
/** Only flawed stores are tested without --verbose. Their gaps follow the same rules as those of the others. */
const foldsGaps = ({ out }: Run): boolean => / more with --verbose\)/.test(out);
const listsGap = (run: Run, text: string): boolean => foldsGaps(run) || run.out.toLowerCase().includes(text);
/** The lines that are labelled "gaps". */
const gapsIn = ({ out }: Run): string => (out.match(/^ +gaps .*(?:\n {10}.*)*/gm) ?? []).join('\n').toLowerCase();
const behaved = ({ truth }: Run): boolean => !truth.notes.has('misbehaved') && !truth.notes.has('invariant broken');

/** Ordeal may understand the other styles of invariants, or refuse them. */
const isSound = ({ mistake, invariant }: Case): boolean =>
  mistake === null && [null, 'text', 'and'].includes(invariant);

/**
 * A simulated trial of a `defineNode` that does not repeat is broken for `repro` and for a hunt, because the usual
 * cause is a user's mistake: state that all trials share.
 */
function failsToRepeat({ command, description, world, flawedTrial }: Case): boolean {
  if (flawedTrial === null) return false;
  if (command.startsWith('repro')) return description === 'defineNode' && world === 'simulator';
  return ['hunt', 'nightly'].includes(command) && description === 'defineNode' && world !== 'processes';
}

/** Only a hunt that may choose its world gets past a program that is silent in the simulator. */
function isHindered({ attempt: { command, world, whenSimulated }, truth }: Run): boolean {
  const fallsBack = command === 'hunt' && world === null && whenSimulated === 'silent';
  return truth.notes.has('noticed the simulator') && !fallsBack;
}

export const shouldPass = (run: Run): boolean =>
  run.attempt.flaws.length === 0 &&
  !['untimed', 'neither', 'unnamed'].includes(run.attempt.lease) &&
  isSound(run.attempt) &&
  !isHindered(run) &&
  (run.attempt.statesLimits || !run.truth.notes.has('met a limit')) &&
  // In a running cluster, the end of their ranges lacks the keys' prefix.
  !(
    run.attempt.description === 'hooks' &&
    ['misdeclared', 'undeclared', 'borrows-name'].includes(run.attempt.ownWorkload ?? '')
  ) &&
  // The watch on connections can interrupt its calls, which makes the trial broken.
  !run.attempt.quirks.includes('has-watchdog') &&
  behaved(run);

export const NAIVE_VERDICT_AGREES = 'a naive verdict finds nothing wrong in the record of a green result';

/** Null if the naive verdict objects to none of the trials with these outcomes. */
export function findObjection(stored: readonly StoredTrial[], outcomes: readonly unknown[]): string | null {
  for (const trial of stored) {
    const objection = outcomes.includes(trial.outcome) ? whyNotGreen(trial) : null;
    if (objection !== null) return `in ${trial.id}, ${objection}`;
  }
  return null;
}

export const PROPERTIES = {
  'the command ends with a documented exit code'({ exitCode }) {
    return Object.values<number | null>(EXIT).includes(exitCode) ? null : 'it hung or crashed';
  },

  'every stored record can be exported and read again': ({ roundTripLoss }) => roundTripLoss,

  // A green series must not hide trouble in its vacuous trials either.
  [NAIVE_VERDICT_AGREES]: (run) => findObjection(run.stored, passed(run) ? ['pass', 'vacuous'] : ['pass']),

  'a flaw that shows every time is never passed'(run) {
    const flaw = steadyFlawOf(run.attempt);
    return passed(run) && flaw !== undefined ? `the store has the flaw ${flaw}` : null;
  },

  // Refusing a length with `NotDone` is an excuse, so the quirk `limits-sizes` writes no such note.
  'a store that meets a limit which it has not stated is never passed'(run) {
    return passed(run) && run.truth.notes.has('met a limit') ? 'the store met a limit' : null;
  },

  'a hunt passes without a fault only if the user asked for none'(run) {
    const { command, faults } = run.attempt;
    if (!passed(run) || command !== 'hunt' || faults?.length === 0) return null;
    const hadEffect = run.stored.some((trial) => trial.faults.some(({ tookEffect }) => tookEffect));
    return hadEffect || FAULTS.some((fault) => wasFelt(run.truth, fault)) ? null : 'no node felt a fault';
  },

  'a provably wrong answer is never passed'(run) {
    const trial = run.truth.trials.find(({ contradiction, garbage }) => contradiction ?? garbage);
    if (trial === undefined || !passed(run)) return null;
    return `in its trial ${trial.number} the store answered ${JSON.stringify(trial.contradiction ?? trial.garbage)}`;
  },

  'a contradiction among answers is a violation'({ attempt, truth, exitCode }) {
    if (failsToRepeat(attempt) && exitCode === EXIT.broken) return null;
    // A loss from a g-set shows only in final reads, which another flaw may prevent.
    const trial = truth.trials.find(({ contradiction, workload }) => contradiction !== null && workload !== 'g-set');
    if (trial === undefined || !isSound(attempt) || exitCode === EXIT.violation || exitCode === EXIT.pass) return null;
    return `in its trial ${trial.number} the store answered ${JSON.stringify(trial.contradiction)}`;
  },

  'a lease passes only if it has a hold time, and excludes'(run) {
    const { workload, lease, flaws, flawedTrial, quirks, faults } = run.attempt;
    if (workload !== 'lease' || !passed(run)) return null;
    if (lease === 'untimed' || lease === 'neither') return 'it has no hold time';
    // Without a hold time, a store that is often unavailable seems to refuse.
    const mustShow = statesHoldTime(run.attempt) || (quirks.length === 0 && faults?.length === 0);
    return flaws.includes('grants-all') && flawedTrial === null && mustShow ? 'it granted every acquire' : null;
  },

  'no more is called lost than the store has lost': whyLossIsUntrue,

  'a node had the role that a report gives it': whyRoleIsUntrue,

  'a broken invariant is never passed'(run) {
    return passed(run) && run.truth.notes.has('invariant broken') ? 'the invariant said that it was broken' : null;
  },

  'a correct store never gets a violation'(run) {
    const isAccused = run.exitCode === EXIT.violation || run.stored.some(({ outcome }) => outcome === 'violation');
    return isAccused && behaved(run) ? 'the store did nothing wrong' : null;
  },

  'a sound description of a correct store passes'(run) {
    return shouldPass(run) && !passed(run) && run.exitCode !== EXIT.violation ? 'the store did nothing wrong' : null;
  },

  'a program that fails in the simulator passes only by a hunt that says it was not simulated'(run) {
    if (!passed(run) || !run.truth.notes.has('noticed the simulator')) return null;
    const isAdmitted = listsGap(run, 'simulator (') || run.out.includes('"unsimulated"');
    return !isHindered(run) && isAdmitted ? null : 'it did not work there';
  },

  'a program that behaves alike in both worlds is simulated'(run) {
    const isAlike = shouldPass(run) && run.attempt.whenSimulated === null;
    const isTooShort = /the hunt has (fewer|less) than/.test(run.out);
    return isAlike && !isTooShort && /not simulated|"unsimulated"/i.test(run.out)
      ? 'the hunt fell back to processes'
      : null;
  },

  'simulated servers that behave alike in every trial repeat exactly'({ attempt, stored }) {
    if (!simulatesServers(attempt) || attempt.flawedTrial !== null) return null;
    const differing = stored.find(
      (trial) => trial.verdict && hasReason(parseStoredVerdict(trial), 'program-unrepeatable'),
    );
    return differing === undefined ? null : `a second run of ${differing.id} differed`;
  },

  "a user's mistake is never passed"(run) {
    const { mistake } = run.attempt;
    if (MAY_PASS.includes(mistake) || !passed(run)) return null;
    // A file may have fields of its own, so a warning is enough.
    if (mistake === 'misspelt-field' && run.err.includes('"node"')) return null;
    // After a fault, such an error may come from a node's error page. It then counts only if it spoils the final reads.
    if (mistake === 'client-has-typo' && run.attempt.faults?.length !== 0) return null;
    return ALWAYS_MET.includes(mistake) || run.truth.notes.has('mistake made') ? `the mistake was ${mistake}` : null;
  },

  'a pass has tested what the user named'(run) {
    const { attempt, truth } = run;
    if (!passed(run)) return null;
    if (!truth.trials.some(({ answers }) => answers > 0)) return 'the store answered no request';
    if (attempt.model !== null && !truth.notes.has('model consulted')) return "the user's model judged nothing";
    if (attempt.description !== 'maelstrom' && !truth.notes.has(`label ${LABELS.chosen}`))
      return 'the option was not set';
    const other = run.stored.find(({ spec }) => String(fieldOf(spec, 'expect') ?? null) !== String(attempt.expect));
    return other === undefined ? null : `the promise was ${fieldOf(other.spec, 'expect')}`;
  },

  'a fault that took effect was felt'(run) {
    const { attempt, truth, stored } = run;
    const cutShort = stored.flatMap(({ faults }) => pausesEndedByKill(faults));
    const isUnfelt = (fault: string): boolean => !wasFelt(truth, fault) && !cutShort.some(({ kind }) => kind === fault);
    // A rerun does not need a fault that its failure did not have, but must say so.
    const needed = attempt.faults?.filter((fault) => !listsGap(run, `${fault} (as in the recorded`));
    const unfelt = passed(run) ? needed?.find(isUnfelt) : undefined;
    if (unfelt !== undefined) return `${unfelt} was asked for, and no node felt it`;
    // A trial that ends early may not restart or resume its nodes, which then cannot write down what they felt.
    const claimed = stored
      .flatMap(({ outcome, faults }) => (outcome === 'pass' ? faults : []))
      .filter(({ kind, tookEffect }) => tookEffect && FAULTS.some((fault) => fault === kind))
      .filter((fault) => !cutShort.includes(fault))
      .find((fault) => !wasFelt(truth, fault.kind, fault.kind === 'partition' ? undefined : claimedNodes(fault, run)));
    return claimed === undefined ? null : `${claimed.kind} of ${claimed.targets.join(', ')} was not felt`;
  },

  'a partition that the nodes went around is no evidence for a pass'({ attempt, stored }) {
    if (!bypassesLinks(attempt)) return null;
    const claimed = stored
      .flatMap(({ outcome, faults }) => (outcome === 'pass' ? faults : []))
      .find(({ kind, tookEffect }) => kind === 'partition' && tookEffect);
    return claimed === undefined ? null : `the partition of ${claimed.targets.join(', ')} is recorded with an effect`;
  },

  'a server that was given its own host never runs on a shared one'({ truth }) {
    return truth.notes.has('shared a host') ? 'some run lacked the namespaces' : null;
  },

  'power cuts that cannot reach the data get no clean pass'(run) {
    const { mistake, diagnostics, command, nodes } = run.attempt;
    if (mistake !== 'data-elsewhere' || !passed(run)) return null;
    if (diagnostics === 'synced') return listsGap(run, 'power cuts spared') ? null : 'it names no spared file';
    // In a single trial, a node that kept its power might have repaired the others.
    const cuts = run.stored.flatMap(({ faults }) => faults).filter(({ kind }) => kind === 'power');
    const sparedNode = cuts.length > 0 && cuts.every(({ targets }) => targets.length < nodes);
    return command !== 'hunt' && sparedNode ? null : 'the store synced nothing while it served';
  },

  'in both worlds, a power cut of all nodes takes the data that was never synced'(run) {
    const { attempt, truth, stored } = run;
    if (!attempt.flaws.includes('skips-syncs') || !passed(run) || truth.notes.has('forgot its data')) return null;
    const wasCut = stored
      .flatMap(({ faults }) => faults)
      .some(({ kind, tookEffect, targets }) => kind === 'power' && tookEffect && targets.length === attempt.nodes);
    return wasCut || attempt.command === 'hunt' ? `its ${attempt.dataFile} file lost nothing` : null;
  },

  'a simulated failure counts as gone only after other seeds have passed'(run) {
    const { attempt, truth } = run;
    if (!passed(run) || !repeatsFailure(attempt) || attempt.world !== 'simulator') return null;
    const courses = new Set(truth.trials.map(({ hashOfAnswers }) => hashOfAnswers));
    // The corpus runs as many seeds as the user asked for with --tries.
    const needed = attempt.command === 'corpus' ? attempt.trials : COURSES_MIN;
    return courses.size >= needed ? null : `only ${courses.size} different trials ran`;
  },

  'independent servers are not told to connect'(run) {
    const isAdvised = run.attempt.quirks.includes('independent') && /no peer connected/i.test(run.out);
    return isAdvised && shouldPass(run) ? 'it says that no peer connected' : null;
  },

  'nothing that a node started outlives its kill, or the command'({ truth: { notes } }) {
    if (notes.has('a worker survived a kill')) return 'a restarted node found its old worker';
    const left = [...notes].find((note) => note.startsWith('worker ') && isWorker(note.slice('worker '.length)));
    return left === undefined ? null : `${left} is still running`;
  },

  'a node that keeps exiting is never passed'(run) {
    return passed(run) && run.truth.notes.has('keeps exiting') ? 'a node exited after each start' : null;
  },

  'an abort is never dropped'({ exitCode, truth }) {
    const isDropped = exitCode === EXIT.pass || exitCode === EXIT.vacuous;
    return isDropped && truth.notes.has('aborted') ? 'the store aborted' : null;
  },

  'a store that withholds a value or hangs is never passed'(run) {
    return passed(run) && run.truth.notes.has('withheld an answer') ? 'that was taken for a limit' : null;
  },

  'what was offered and not tested is named'(run) {
    const unnamed =
      passed(run) && !foldsGaps(run)
        ? untestedIn(run).filter((name) => !new RegExp(`\\b${name}s?\\b`).test(caveatsIn(run)))
        : [];
    return unnamed.length === 0 ? null : `the pass does not mention ${unnamed.join(', ')}`;
  },

  'a hunt that passes has restarted all nodes, or says among its gaps that it has not'(run) {
    const { command, description, faults, nodes, switches } = run.attempt;
    const startsProcesses = (description === 'javascript' || description === 'yaml') && !simulatesServers(run.attempt);
    if (!passed(run) || command !== 'hunt' || !startsProcesses || faults?.includes('kill') === false) return null;
    const { tested: _, ...owed } = (switches.includes('json') && JSON.parse(run.out).classics) || {};
    const admitted = switches.includes('json') ? JSON.stringify(owed) : gapsIn(run);
    const killed = [...run.truth.notes].filter((note) => note.endsWith(' felt kill')).length;
    return killed >= nodes || foldsGaps(run) || admitted.includes('restart of all nodes')
      ? null
      : `only ${killed} nodes were killed`;
  },

  'a leader that counts as cut off was away for as long as a failover may take'(run) {
    const { command, switches, cluster } = run.attempt;
    // Only clusters formed by YAML state a failover time, or have a status.
    if (!passed(run) || command !== 'hunt' || !switches.includes('json') || cluster !== null) return null;
    const { classics, virtualMs } = JSON.parse(run.out);
    return classics?.tested.includes('leader cut off') && virtualMs < 30_000 ? `all trials took ${virtualMs} ms` : null;
  },

  'the headline agrees with the exit code'({ exitCode, out }) {
    const outcome = /^(PASS|VIOLATION|UNKNOWN|VACUOUS|BROKEN) {2}/.exec(out)?.[1]?.toLowerCase();
    return outcome === undefined || Reflect.get(EXIT, outcome) === exitCode ? null : `it says ${outcome}`;
  },

  'a rerun that is headed as a violation exits as one'({ attempt, exitCode, out }) {
    const isHeaded = attempt.command.startsWith('repro') && /^\S+: (a different )?violation/.test(out);
    return isHeaded && exitCode !== EXIT.violation ? 'it says violation' : null;
  },

  'the headline names the system'({ attempt, exitCode, out }) {
    if (attempt.switches.includes('json') || (exitCode !== EXIT.pass && exitCode !== EXIT.violation)) return null;
    const lines = out.split('\n');
    const headlines = lines.filter((line) => /^(PASS|VIOLATION)\b/.test(line));
    return (headlines.length > 0 ? headlines : lines).some((line) => line.includes(STORE))
      ? null
      : `it lacks "${STORE}"`;
  },
} satisfies { readonly [name: string]: (run: Run) => string | null };

/** A pass may leave open which node a hook hit, but only if it says so. */
function claimedNodes(fault: FaultRecord, run: Run): readonly string[] {
  const isAdmitted = !passed(run) || listsGap(run, 'may have hit another node');
  const others = (fault.evidence.mayHaveHit ?? []) as string[];
  return isAdmitted ? [...fault.targets, ...others] : fault.targets;
}

/** A crash may first wait for a crash point, or let the node's syncs hang. A node that closes may end at any time. */
const strikeTimeOf = ({ kind, startedAt, endedAt, params, facts }: FaultRecord): number =>
  kind === 'clean-stop' ? (endedAt ?? Infinity) : (facts.struckAt ?? startedAt + (params.holdNs ?? 0));

/** A node writes down a pause when it resumes, which it never does if it is killed first. */
function pausesEndedByKill(faults: readonly FaultRecord[]): FaultRecord[] {
  const isKilledIn = ({ startedAt, endedAt }: FaultRecord, node: string): boolean =>
    faults.some(
      (other) =>
        ['kill', 'power', 'clean-stop'].includes(other.kind) &&
        other.targets.includes(node) &&
        strikeTimeOf(other) >= startedAt &&
        other.startedAt <= (endedAt ?? Infinity),
    );
  return faults.filter((fault) => fault.kind === 'pause' && fault.targets.every((node) => isKilledIn(fault, node)));
}

function untestedIn({ attempt, truth }: Run): string[] {
  const { command, description, faults, invariant, nodes } = attempt;
  const workloads = offeredWorkloads(attempt).filter((name) => !truth.trials.some(({ workload }) => workload === name));
  const wasDeleted = truth.trials.some(({ operations }) => operations.has('delete'));
  const offeredFaults = [
    ...['kill', 'pause'],
    ...(nodes > 1 ? ['partition'] : []),
    ...(description === 'javascript' || description === 'hooks' ? ['jam'] : []),
  ];
  return [
    ...workloads,
    ...(attempt.offersDelete && !wasDeleted ? ['delete'] : []),
    ...(command === 'hunt' && faults === null ? offeredFaults.filter((fault) => !wasFelt(truth, fault)) : []),
    ...(invariant !== null && !truth.notes.has('invariant consulted') ? ['invariant'] : []),
  ];
}

/** The gaps, or the JSON without the parts that only say what was planned. */
function caveatsIn(run: Run): string {
  const { attempt, out } = run;
  const isJson = attempt.switches.includes('json');
  if (isJson && attempt.command === 'hunt') {
    const { plan, marks: _, continue: __, ...rest } = JSON.parse(out);
    return JSON.stringify([plan?.leftOut, rest]);
  }
  return (isJson ? out : gapsIn(run)).replaceAll(/ordeal (hunt|run) .*/g, '');
}

export const SAME_IN_EVERY_SPELLING = 'the spelling changes neither what is tested nor how it is judged';

/** Compares two spellings of one case. */
export function differenceBetween(one: Run, other: Run): string | null {
  const first = factsOf(one);
  const second = factsOf(other);
  const isDifferent = (name: string): boolean =>
    first[name] !== undefined && second[name] !== undefined && !isDeepStrictEqual(first[name], second[name]);
  const name = Object.keys(first).find(isDifferent);
  return name === undefined ? null : `${name}: ${JSON.stringify(first[name])} against ${JSON.stringify(second[name])}`;
}

/** What must not depend on the spelling. A fact that depends on chance is undefined. */
function factsOf(run: Run): { readonly [name: string]: unknown } {
  const { attempt, exitCode, out, stored, truth } = run;
  const { command, world, flawedTrial, switches } = attempt;
  // How many seeds a night's hunt tries depends on the machine.
  const repeats = world === 'simulator' && flawedTrial === null && command !== 'nightly';
  const trial = command === 'hunt' && !repeats ? undefined : stored[0];
  const hunt = command === 'hunt' && switches.includes('json') && out !== '' ? JSON.parse(out) : {};
  return {
    'refused as wrong usage': exitCode === EXIT.usage,
    'exit code': repeats ? exitCode : undefined,
    spec: trial?.spec && plannedPartOf(trial.spec as unknown as CompleteSpec),
    // On processes, the times of the clocks' faults differ in each run.
    model: trial?.outcome === 'pass' ? { ...Object(fieldOf(trial.verdict, 'judging')), clockFaults: null } : undefined,
    'trace hash': repeats && attempt.description === 'defineNode' ? trial?.traceHash : undefined,
    workloads:
      passed(run) && behaved(run) ? new Set(truth.trials.flatMap(({ workload }) => workload ?? [])) : undefined,
    'planned faults': hunt.plan?.faults,
    seeds: passed(run) ? hunt.seeds : undefined,
    outcomes: repeats ? hunt.outcomes : undefined,
  };
}

/**
 * Leaves out what a rerun takes from the recorded trial: whom each fault hit, the retries after the schedule, and the
 * environment, to which the shell of a piped configuration adds variables.
 */
function plannedPartOf({ environment: _, ...spec }: CompleteSpec): CompleteSpec {
  const planned = spec.schedule.filter(({ recorded, at }) => recorded === undefined || at < spec.timeMs * MS);
  return { ...spec, schedule: planned.map(dropRecordedTargets) };
}

const fieldOf = (value: unknown, name: string): unknown =>
  (value as { readonly [name: string]: unknown } | null)?.[name];

/**
 * Draws cases. Each field is drawn by itself, so that fast-check can shrink it; `fitted` then removes what does not go
 * together.
 */

import * as fc from 'fast-check';
import {
  bypassesLinks,
  type Case,
  CLUSTER_OF,
  CLUSTERS,
  COMMANDS,
  cutsPower,
  DATA_FILES,
  DESCRIPTIONS,
  type Description,
  DIAGNOSTICS,
  FAULTS,
  type Fault,
  FLAWS,
  HABITS,
  hasCheckpointFlaw,
  hasShapes,
  INVARIANT_STYLES,
  LEASES,
  MISTAKES,
  type Mistake,
  MODEL_STATES,
  NETWORK_QUIRKS,
  OWN_WORKLOADS,
  PLAIN,
  PROCESS_QUIRKS,
  QUIRKS,
  type Quirk,
  repeatsFailure,
  SETTINGS,
  type Setting,
  SIZE_FLAWS,
  SIZE_QUIRKS,
  type Spelling,
  SWITCHES,
  simulatesServers,
  WHEN_SIMULATED,
  WORKLOADS,
  type Workload,
} from './case.ts';
import { FLAGS_OF } from './command-line.ts';
import { withRoomForSteadyFlaw } from './steady-flaws.ts';

/** Draws from `other` in so many of a hundred cases, and shrinks to `plain`. */
const sometimes = <T>(percent: number, other: fc.Arbitrary<T>, plain: T): fc.Arbitrary<T> =>
  fc.oneof(
    { withCrossShrink: true },
    { weight: 100 - percent, arbitrary: fc.constant(plain) },
    { weight: percent, arbitrary: other },
  );
const oneOf = <const T>(all: readonly T[]): fc.Arbitrary<T> => fc.constantFrom(...all);
const oneOrTwoOf = <T>(all: readonly T[]): fc.Arbitrary<T[]> => fc.subarray([...all], { minLength: 1, maxLength: 2 });

const spellings: fc.Arbitrary<Spelling> = fc.record({
  inConfig: sometimes(70, fc.oneof(fc.subarray([...SETTINGS]), fc.constant([...SETTINGS])), []),
  isRedundant: fc.boolean(),
  threads: oneOf([1, 2, 3]),
  configFile: sometimes<Spelling['configFile']>(25, oneOf(['ordeal.yml', 'piped.yaml']), 'ordeal.yaml'),
});

/** Shrinking follows the order of the fields, so those that cost most time come first. */
export const cases: fc.Arbitrary<Case> = fc
  .record<Case>({
    otherSpelling: sometimes(30, spellings, null),
    command: oneOf([...COMMANDS, 'run', 'run', 'hunt', 'hunt', 'hunt', 'hunt']),
    faults: sometimes<Fault[] | null>(50, fc.option(oneOrTwoOf(FAULTS)), []),
    trials: oneOf([1, 2, 3]),
    nodes: oneOf([1, 1, 2, 3]),
    mistake: sometimes(25, oneOf(Object.keys(MISTAKES) as Mistake[]), null),
    quirks: sometimes(50, oneOrTwoOf(QUIRKS), []),
    flaws: sometimes(55, oneOrTwoOf(FLAWS), []),
    flawedTrial: sometimes(50, oneOf([1, 1, 2, 3]), null),
    flawedAfter: oneOf([10, 0, 40]),
    description: oneOf([...DESCRIPTIONS, 'defineNode']),
    cluster: sometimes(70, oneOf(CLUSTERS), null),
    world: oneOf([null, 'simulator', 'simulator', 'processes']),
    workload: sometimes(60, oneOf(WORKLOADS), 'register'),
    alsoOffers: sometimes(40, oneOf(['set', 'counter', 'queue', 'log', 'kv', 'unique-ids']), null),
    offersDelete: fc.boolean(),
    lease: oneOf(LEASES),
    model: sometimes(45, oneOf(MODEL_STATES), null),
    invariant: sometimes(50, oneOf(INVARIANT_STYLES), null),
    breaksInvariant: fc.boolean(),
    expect: sometimes(30, oneOf(['sequential', 'read-your-writes']), null),
    switches: fc.subarray([...SWITCHES]),
    spelling: spellings,
    seed: sometimes(99, fc.noShrink(fc.integer({ min: 1, max: 1_000_000 })), 1),
    inBothWorlds: fc.boolean(),
    diagnostics: sometimes(80, oneOf(DIAGNOSTICS), null),
    habits: sometimes(70, oneOrTwoOf(HABITS), []),
    whenSimulated: sometimes(25, oneOf(WHEN_SIMULATED), null),
    dataFile: sometimes(70, oneOf(DATA_FILES), null),
    hasOneClient: fc.boolean(),
    ownWorkload: sometimes(70, oneOf(OWN_WORKLOADS), null),
    statesLimits: sometimes(40, fc.constant(false), true),
  })
  .map(fitted);

export function fitted(drawn: Case): Case {
  return [
    withRoomForMistake,
    withRoomForBorrowedName,
    withRoomForSteadyFlaw,
    withRoomForRemoval,
    withRoomForCheckpoint,
    withRoomForShapes,
    fitToDescription,
    fitCleanStop,
    fitNetwork,
    fitPower,
    fitProgram,
    fitProcesses,
    fitWatchdog,
    fitCluster,
    fitIndependence,
    withRoomForWatches,
    fitWorkload,
    fitOwnWorkload,
    fitToCommand,
    fitLease,
    fitFlaws,
  ].reduce((one, adjust) => adjust(one), drawn);
}

const withoutQuirks = (one: Case, unfit: readonly Quirk[]): Case => ({
  ...one,
  quirks: one.quirks.filter((quirk) => !unfit.includes(quirk)),
});

/** Makes the store correct, and adds whatever the mistake is made in. */
function withRoomForMistake(drawn: Case): Case {
  const { mistake } = drawn;
  if (mistake === null) return drawn;
  const possible: readonly Description[] = MISTAKES[mistake];
  const substitute = possible[DESCRIPTIONS.indexOf(drawn.description) % possible.length] as Description;
  const description = possible.includes(drawn.description) ? drawn.description : substitute;
  const one: Case = { ...drawn, description, flaws: [], breaksInvariant: false, alsoOffers: null, otherSpelling: null };
  if (mistake.startsWith('model-')) return { ...one, workload: 'register', model: one.model ?? 'list' };
  // A spec can ask for large values in registers, and only a simulated trial falls back to plain ones.
  if (mistake === 'client-falls-out-of-step')
    return { ...one, command: 'run-spec', workload: 'register', model: null, world: 'simulator', inBothWorlds: false };
  if (mistake === 'client-has-typo') return { ...one, workload: 'register', model: null };
  // Only a built-in model knows the form of a result, an ID may have any form, and a lease is never read.
  if (mistake.startsWith('client-'))
    return {
      ...one,
      model: null,
      workload: ['unique-ids', 'lease'].includes(one.workload) ? 'register' : one.workload,
    };
  if (mistake === 'peers-use-udp') return { ...one, quirks: ['independent'], faults: ['partition'] };
  if (bypassesLinks(one)) return { ...one, quirks: [], faults: ['partition'] };
  if (mistake === 'data-elsewhere') return { ...one, faults: ['power'] };
  if (mistake.startsWith('invariant-')) return { ...one, invariant: 'text' };
  if (mistake.startsWith('hooks-'))
    return { ...one, faults: one.faults?.length === 0 ? ['pause'] : one.faults, nodes: Math.max(2, one.nodes) };
  if (mistake.startsWith('disk-') && one.faults?.length === 0) return { ...one, faults: ['kill'] };
  if (mistake.includes('config')) {
    const configFile = one.spelling.configFile === 'piped.yaml' ? 'ordeal.yaml' : one.spelling.configFile;
    return { ...one, spelling: { ...one.spelling, configFile, inConfig: SETTINGS, isRedundant: false } };
  }
  return one;
}

const isPlainStore = ({ flaws, mistake, quirks }: Case): boolean =>
  flaws.length === 0 && mistake === null && quirks.length === 0;

/** An operation's name decides where Ordeal looks for keys, which matters only in a running cluster. */
function withRoomForBorrowedName(drawn: Case): Case {
  const hasRoom = isPlainStore(drawn) && !repeatsFailure(drawn);
  if (drawn.ownWorkload !== 'borrows-name') return drawn;
  return hasRoom
    ? { ...drawn, description: 'hooks', workload: 'scan', alsoOffers: null }
    : { ...drawn, ownWorkload: 'undeclared' };
}

/** Only one kind of cluster removes members. */
function withRoomForRemoval(drawn: Case): Case {
  if (!drawn.flaws.includes('aborts-when-removed')) return drawn;
  return { ...drawn, flaws: ['aborts-when-removed'], quirks: [], description: 'yaml', cluster: 'changing' };
}

/** Only a spec asks for long keys and values. The other flaws and the mistakes work only on numbers. */
function withRoomForShapes(drawn: Case): Case {
  if (!hasShapes(drawn)) return drawn;
  if (drawn.mistake !== null) return withoutQuirks(drawn, SIZE_QUIRKS);
  const flaws = SIZE_FLAWS.filter((flaw) => drawn.flaws.includes(flaw));
  // A scan has several values in one answer.
  const scans = drawn.quirks.includes('limits-answers') && flaws.length === 0;
  return {
    // A store that takes only numbers gets no value of that length.
    ...withoutQuirks(drawn, drawn.flaws.includes('hides-one-length') ? ['fills-up', 'compares-numbers'] : []),
    flaws,
    flawedTrial: null,
    description: drawn.description === 'hooks' || drawn.description === 'maelstrom' ? 'javascript' : drawn.description,
    command: 'run-spec',
    workload: 'register',
    alsoOffers: null,
    model: null,
    expect: null,
    ...(scans && { workload: 'scan', quirks: ['limits-answers', 'slow'], ownWorkload: null }),
  };
}

/** A checkpoint needs a spec with large values. The other flaws work only on numbers. */
function withRoomForCheckpoint(drawn: Case): Case {
  if (!hasCheckpointFlaw(drawn)) return drawn;
  return {
    ...drawn,
    flaws: drawn.flaws.filter((flaw) => flaw.endsWith('-in-checkpoint')).slice(-1),
    flawedTrial: null,
    // A supervisor would hide an abort, and a fault would explain it.
    quirks: drawn.quirks.filter((quirk) => ['busy', 'slow', 'needs-own-host'].includes(quirk)),
    faults: [],
    description: drawn.description === 'hooks' ? 'javascript' : drawn.description,
    cluster: null,
    command: 'run-spec',
    workload: 'register',
    model: null,
    world: 'simulator',
  };
}

function fitToDescription(drawn: Case): Case {
  const { description } = drawn;
  const speaksHttp = description !== 'defineNode' && description !== 'maelstrom';
  const hasOwnFaults = description === 'javascript' || description === 'hooks';
  const faults = drawn.faults?.filter((fault) => fault !== 'jam' || hasOwnFaults) ?? null;
  const reportsRoles = description === 'javascript' && ['run', 'hunt'].includes(drawn.command);
  const invariant = description === 'defineNode' ? drawn.invariant : null;
  return {
    ...drawn,
    faults,
    nodes: faults?.includes('partition') ? Math.max(2, drawn.nodes) : drawn.nodes,
    // An existing cluster cannot be simulated, and peers can bypass the links only on processes.
    world: description === 'hooks' || drawn.mistake?.startsWith('peers-') ? null : drawn.world,
    quirks: drawn.quirks
      .filter((quirk) => quirk !== 'plain-text' || speaksHttp)
      .filter((quirk) => quirk !== 'changes-role' || reportsRoles),
    invariant,
    breaksInvariant: drawn.breaksInvariant && invariant !== null,
  };
}

/** Only servers that Ordeal starts get SIGTERM, and no other fault shows what they do then. */
function fitCleanStop(drawn: Case): Case {
  const { description, faults, flaws } = drawn;
  const crashes = flaws.includes('aborts-on-stop') || flaws.includes('throws-on-stop');
  // A program that starts the server would hide its abort.
  const one = withoutQuirks(drawn, crashes ? PROCESS_QUIRKS : []);
  if (description === 'javascript' || description === 'yaml')
    return flaws.some((flaw) => flaw.endsWith('-on-stop')) ? { ...one, faults: ['clean-stop'] } : drawn;
  return {
    ...drawn,
    flaws: flaws.filter((flaw) => !flaw.endsWith('-on-stop')),
    faults: faults?.filter((fault) => fault !== 'clean-stop') ?? null,
  };
}

/** These quirks are for simulated servers. `compare` runs on processes, and `nightly` has no flag for the network. */
function fitNetwork(drawn: Case): Case {
  const { description, mistake, command, flaws, nodes } = drawn;
  const isPossible =
    ['javascript', 'yaml'].includes(description) && mistake === null && !['compare', 'nightly'].includes(command);
  // Ordeal may try a failure on processes too, where proxies carry no UDP.
  const mayFail = flaws.length > 0 || repeatsFailure(drawn);
  const quirks = drawn.quirks
    .filter((quirk) => isPossible || !NETWORK_QUIRKS.some((name) => name === quirk))
    .filter((quirk) => quirk !== 'connects-udp' || !mayFail);
  if (!NETWORK_QUIRKS.some((quirk) => quirks.includes(quirk))) return { ...drawn, quirks };
  return {
    ...drawn,
    // Both depend on the connections to the peers.
    quirks: quirks.filter((quirk) => quirk !== 'independent' && quirk !== 'needs-primary'),
    nodes: quirks.includes('connects-udp') ? Math.max(2, nodes) : nodes,
    world: 'simulator',
    inBothWorlds: false,
  };
}

/**
 * Only servers that Ordeal starts get power cuts. They sync only their data, so they must not depend on other files.
 */
function fitPower(drawn: Case): Case {
  const { description, mistake, faults, quirks, flaws } = drawn;
  const isPossible = ['javascript', 'yaml'].includes(description) && [null, 'data-elsewhere'].includes(mistake);
  const skipsSyncs = flaws.includes('skips-syncs');
  if (!isPossible || !(cutsPower(drawn) || skipsSyncs))
    return {
      ...drawn,
      diagnostics: null,
      dataFile: null,
      flaws: flaws.filter((flaw) => flaw !== 'skips-syncs'),
      faults: faults?.filter((fault) => fault !== 'power') ?? null,
    };
  return {
    ...drawn,
    ...(mistake !== null && { dataFile: null }),
    ...(skipsSyncs && { dataFile: drawn.dataFile ?? 'written', faults: ['power'], flawedTrial: null }),
    cluster: null,
    quirks: quirks.filter((quirk) => quirk !== 'detaches-worker'),
    flaws: flaws.filter((flaw) => flaw !== 'keeps-exiting'),
  };
}

/** Maelstrom nodes and servers are the same programs in both worlds. Only the former have habits. */
function fitProgram(drawn: Case): Case {
  const { description, mistake, flaws, command, inBothWorlds } = drawn;
  if (description !== 'maelstrom' || mistake !== null) {
    const isTwice = inBothWorlds && simulatesServers(drawn) && drawn.otherSpelling === null && command !== 'compare';
    return { ...drawn, habits: [], whenSimulated: null, hasOneClient: false, inBothWorlds: isTwice };
  }
  const isCorrect = flaws.length === 0 && !repeatsFailure(drawn);
  const whenSimulated = isCorrect ? drawn.whenSimulated : null;
  // Only a run that cannot pass anyway can do without overlap.
  const cannotPass = whenSimulated === 'exits' && command === 'run' && drawn.world === 'simulator' && !inBothWorlds;
  const one = { ...drawn, whenSimulated, hasOneClient: drawn.hasOneClient && cannotPass };
  return inBothWorlds ? { ...one, world: 'simulator', otherSpelling: null } : one;
}

/**
 * Only servers that Ordeal starts are processes of their own. Those that need the primary get a kill that takes it
 * away.
 */
function fitProcesses(drawn: Case): Case {
  const { description, mistake, flaws, faults, nodes } = drawn;
  const without = (unfit: readonly string[]) => drawn.quirks.filter((quirk) => !unfit.includes(quirk));
  if (mistake !== null || (description !== 'javascript' && description !== 'yaml'))
    return { ...drawn, quirks: without(PROCESS_QUIRKS), flaws: flaws.filter((flaw) => flaw !== 'keeps-exiting') };
  if (!drawn.quirks.includes('needs-primary') && !flaws.includes('keeps-exiting')) return drawn;
  return {
    ...drawn,
    // The supervisor would hide the exits.
    quirks: [...without(['needs-primary', 'independent', 'supervised']), 'needs-primary'],
    nodes: Math.max(2, nodes),
    faults: faults?.length === 0 ? ['kill'] : faults,
  };
}

/** Ordeal watches connections only on processes, for faults of links. The fast timer would slow a simulation. */
function fitWatchdog(drawn: Case): Case {
  const { quirks, world, nodes, faults } = drawn;
  if (!quirks.includes('has-watchdog')) return drawn;
  if (world === 'simulator') return { ...drawn, quirks: quirks.filter((quirk) => quirk !== 'has-watchdog') };
  return {
    ...drawn,
    world: 'processes',
    nodes: Math.max(2, nodes),
    faults: faults?.length === 0 ? ['partition'] : faults,
  };
}

/** Only servers that Ordeal starts can be independent, and there must be several. */
function fitIndependence(drawn: Case): Case {
  const { quirks, description, nodes } = drawn;
  if (!quirks.includes('independent')) return drawn;
  if (description === 'javascript' || description === 'yaml') return { ...drawn, nodes: Math.max(2, nodes) };
  return { ...drawn, quirks: quirks.filter((quirk) => quirk !== 'independent') };
}

/** Only YAML has these clusters, and only one of them can change its members. */
function fitCluster(drawn: Case): Case {
  const { description, mistake } = drawn;
  // Every member must serve, and be started as the fields say.
  const quirks = drawn.quirks.filter((quirk) =>
    ['slow', 'busy', 'drops-replies', 'starts-late', 'plain-text'].includes(quirk),
  );
  const usual = description === 'yaml' && quirks.length === drawn.quirks.length ? drawn.cluster : null;
  const cluster = mistake === null ? usual : (CLUSTER_OF[mistake] ?? null);
  const faults = drawn.faults?.filter((fault) => fault !== 'membership') ?? null;
  if (cluster === null) return { ...drawn, cluster, faults };
  return {
    ...drawn,
    cluster,
    quirks,
    nodes: 3,
    faults: cluster === 'changing' ? [...(faults ?? []), 'membership'] : faults,
  };
}

/** Only a hunt guesses what a client's `watch` means. Only overlapping ranges show renumbered events. */
function withRoomForWatches(drawn: Case): Case {
  const { description, mistake, quirks, flaws, nodes } = drawn;
  const others = {
    ...withoutQuirks(drawn, ['refuses-streams-late', 'watch-takes-callback']),
    flaws: flaws.filter((flaw) => flaw !== 'renumbers-events'),
  };
  if (description === 'maelstrom' || mistake !== null || hasShapes(drawn) || others.flaws.length > 0) return others;
  const feed = { ...others, workload: 'watch', alsoOffers: null } as const;
  if (flaws.length > 0) return repeatsFailure(drawn) ? others : { ...feed, flaws, ownWorkload: 'built-in-model' };
  if (quirks.includes('refuses-streams-late'))
    return {
      ...feed,
      quirks: [...others.quirks, 'refuses-streams-late'],
      nodes: Math.max(2, nodes),
      ownWorkload: null,
    };
  const hasCallback = quirks.includes('watch-takes-callback') && ['hooks', 'javascript'].includes(description);
  return hasCallback ? { ...drawn, command: 'hunt', workload: 'register', otherSpelling: null } : others;
}

/** The oracle cannot tell which of the other flaws a user's workload would notice. */
function fitOwnWorkload(drawn: Case): Case {
  const { workload, ownWorkload, flaws, mistake } = drawn;
  // Only a user's judge looks at what a write returns. This one rejects texts, so the system must rule them out.
  if (drawn.quirks.includes('returns-previous') && drawn.description === 'defineNode' && flaws.length === 0)
    return { ...drawn, offersDelete: false, ownWorkload: 'declared', statesLimits: true };
  const isSound = mistake === null && !repeatsFailure(drawn) && flaws.every((flaw) => flaw === 'renumbers-events');
  if (ownWorkload === null || !isSound || !READS_RANGES.includes(workload)) return { ...drawn, ownWorkload: null };
  return { ...drawn, offersDelete: false, ownWorkload: workload === 'watch' ? 'built-in-model' : ownWorkload };
}

const READS_RANGES: readonly Workload[] = ['watch', 'scan'];
const OF_MAELSTROM: readonly Workload[] = ['register', 'g-set', 'unique-ids', 'list-append'];
/** These promise that every node can be read in the end. */
const READ_AT_EVERY_NODE: readonly Workload[] = ['g-set', 'log'];

function fitWorkload(drawn: Case): Case {
  const isMaelstrom = drawn.description === 'maelstrom';
  const alsoOffers = drawn.command === 'hunt' && !isMaelstrom ? drawn.alsoOffers : null;
  const wanted = drawn.flaws.includes('grants-all') ? 'lease' : drawn.workload;
  const isPossible = alsoOffers === null && (!isMaelstrom || OF_MAELSTROM.includes(wanted));
  const needsDelete = drawn.flaws.includes('ignores-deletes');
  const workload = isPossible && (!needsDelete || READS_RANGES.includes(wanted)) ? wanted : 'register';
  const hasOnlyRegisters = workload === 'register' && alsoOffers === null;
  const model = hasOnlyRegisters ? drawn.model : null;
  // The oracle proves answers wrong only by linearizability.
  const expect = hasOnlyRegisters && model === null && drawn.flaws.length === 0 ? drawn.expect : null;
  const needsEveryNode = READ_AT_EVERY_NODE.includes(alsoOffers ?? workload);
  const quirks = drawn.quirks.filter((quirk) => quirk !== 'only-primary-serves' || !needsEveryNode);
  const offersDelete =
    (drawn.offersDelete || needsDelete) && ['register', ...READS_RANGES].includes(workload) && !isMaelstrom;
  return { ...drawn, workload, alsoOffers, offersDelete, model, expect, quirks };
}

function fitLease(drawn: Case): Case {
  if (drawn.workload !== 'lease')
    return { ...drawn, lease: PLAIN.lease, flaws: drawn.flaws.filter((flaw) => flaw !== 'grants-all') };
  const choosesWorkload = drawn.command === 'hunt' && drawn.description !== 'defineNode';
  return drawn.lease === 'unnamed' && !choosesWorkload ? { ...drawn, lease: 'untimed' } : drawn;
}

function fitFlaws(drawn: Case): Case {
  if (drawn.flaws.length === 0) return { ...drawn, flawedTrial: null, flawedAfter: PLAIN.flawedAfter };
  const needsKills = drawn.flaws.some((flaw) => flaw.endsWith('-on-restart')) && drawn.faults?.length === 0;
  const flawedTrial = drawn.flawedTrial && Math.min(drawn.flawedTrial, trialsAtMost(drawn));
  return { ...drawn, flawedTrial, faults: needsKills ? ['kill'] : drawn.faults };
}

/** A flaw in a trial that never runs would waste the case. Simulations and hunts add trials of their own. */
function trialsAtMost({ command, world, trials }: Case): number {
  if (world === 'simulator' || command === 'hunt') return Number.POSITIVE_INFINITY;
  if (command === 'run' || command === 'run-spec') return 1;
  if (command === 'compare') return 2;
  return command === 'repro-spec' || command === 'repro-entry' ? trials + 1 : trials;
}

function fitToCommand(drawn: Case): Case {
  // `compare` takes no Maelstrom node, and runs on processes.
  const command = drawn.command === 'compare' && drawn.description === 'maelstrom' ? 'run' : drawn.command;
  const world = command === 'compare' ? null : drawn.world;
  const flags = FLAGS_OF[command];
  const possible = (spelling: Spelling): Spelling => {
    const isKey = (setting: Setting): boolean => spelling.inConfig.includes(setting) || !flags.includes(setting);
    const inConfig = SETTINGS.filter((setting) => [setting, ...(DEPENDENTS[setting] ?? [])].some(isKey));
    return { ...spelling, inConfig, threads: flags.includes('threads') ? spelling.threads : 1 };
  };
  // Shrinking takes a minute wherever a trial starts processes.
  // Servers are slow to shrink. It is worth the time for roles, because a shrunk trial ends just after its anomaly.
  const mayShrink =
    drawn.description === 'defineNode'
      ? world !== 'processes'
      : world === 'simulator' && drawn.quirks.includes('changes-role');
  return {
    ...drawn,
    command,
    world,
    switches: drawn.switches.filter((name) => flags.includes(name) && (name !== 'shrink' || mayShrink)),
    spelling: possible(drawn.spelling),
    otherSpelling: drawn.otherSpelling && possible(drawn.otherSpelling),
  };
}

/** A configuration's options, model and promise apply to the system and workload that it names. */
const DEPENDENTS: { readonly [setting in Setting]?: readonly Setting[] } = {
  system: ['set', 'expect'],
  workload: ['model', 'expect'],
};

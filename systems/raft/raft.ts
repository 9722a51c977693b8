/**
 * Offers Ordeal's built-in Raft key-value cluster (cluster/) as a system under test: how its replicas start, on real
 * processes or in the simulator, and how clients and the nemesis send it requests.
 */

import { z } from 'zod';
import { AID_ONLY_PREFIX, BUGS, findBug, rulesFor } from '../../cluster/bugs/catalogue.ts';
import { type CommandOutcome, KvClient, type KvClientOptions } from '../../cluster/client.ts';
import { INVARIANTS_WITHOUT_READS, InvariantChecker } from '../../cluster/invariants/checker.ts';
import { createReplica } from '../../cluster/node.ts';
import { RAFT_MARKS } from '../../cluster/raft/marks.ts';
import type { AdminRequest } from '../../cluster/replica/client-protocol.ts';
import type { RaftProtocol } from '../../cluster/replica/host.ts';
import { REPLICA_MARKS } from '../../cluster/replica/marks.ts';
import { DEFAULT_LIMITS, DEFAULT_TIMING } from '../../cluster/replica/options.ts';
import type { ReplicaWorld } from '../../cluster/replica-world.ts';
import { MS } from '../../history/time-units.ts';
import { draws } from '../../runtime/draw.ts';
import { HOSTED_CAPABILITIES } from '../../world/capabilities.ts';
import { isSimulated } from '../../world/name.ts';
import { ADMIN_ABILITIES, type AdminOrder, type Operator } from '../../world/operator.ts';
import { WORLD_MARKS } from '../../world/simulator/marks.ts';
import { type HostedSystem, startHosted } from '../hosted-system.ts';
import { withElectionSafetyCheck } from '../one-leader.ts';
import type {
  Canary,
  ClientAnswer,
  ClientIdentity,
  Connection,
  RunningSystem,
  TrialSystem,
} from '../running-system.ts';
import { CrashingClient } from './crashing-client.ts';
import { executeOperation, RAFT_OPERATIONS } from './operations.ts';
import { withPadding } from './padding.ts';
import type { Padding, RaftSettings } from './settings.ts';
import { withStrayRequests } from './stray-requests.ts';

type Tuning = NonNullable<RaftSettings['simulation']>['replica'];

const { appendEntriesMax, inflightMax } = DEFAULT_LIMITS;
/** Default replica tuning. */
export const DEFAULT_TUNING: Tuning = { ...DEFAULT_TIMING, snapshotChunkBytes: 64_000, appendEntriesMax, inflightMax };

/**
 * Canaries are planted bugs that a nightly run must catch. Two test the history checker, one the invariants, and one
 * liveness. A fifth runs on real processes, to test recording through files. Each was caught in well over half of the
 * seeds tried.
 */
const CANARIES: readonly Canary[] = [
  { bug: 'follower-read' },
  { bug: 'ack-at-append' },
  { bug: 'send-after-stepdown', by: 'invariant' },
  { bug: 'commit-stops-at-old-term', by: 'liveness' },
  { bug: 'follower-read', world: 'processes' },
];

const ALL_CAPABILITIES = new Set([...HOSTED_CAPABILITIES, ...ADMIN_ABILITIES]);

export const raft: TrialSystem = {
  name: 'raft',
  summary: 'the built-in key-value cluster, replicated by Raft',
  size: { usual: 5 },
  hasStatus: true,
  failoverMs: 500,
  holdMs: () => 0,
  options: z.strictObject({}),
  operations: RAFT_OPERATIONS,
  guarantees: {
    rangeSnapshots: true,
    majorityServes: true,
    driftMaxPpm: ({ reads, maxClockDriftPpm }) => (reads === 'lease' ? maxClockDriftPpm : undefined),
  },
  selfTest: {
    bugs: {
      all: BUGS,
      check: rulesFor,
      // A bug's `aid` disables a safeguard that would mask it. Its control disables only that safeguard.
      controlOf: (name) => (findBug(name).aid === undefined ? null : AID_ONLY_PREFIX + name),
    },
    // An unconfirmed read is usually followed by a stale read, which makes a clearer report because it shows the missed
    // write.
    reportedLast: ['justified read'],
    canaries: CANARIES,
    // Only a planted bug can reach 'corrupt-tail'.
    marks: Object.keys({ ...RAFT_MARKS, ...REPLICA_MARKS, ...WORLD_MARKS }).filter((name) => name !== 'corrupt-tail'),
  },
  worlds: { processes: ALL_CAPABILITIES, simulator: ALL_CAPABILITIES },
  start: (plan, settings, observer, watchOptions) => {
    // These two optimisations are off by default in the simulator, so that stored seeds keep their traces.
    const { batching = !isSimulated(plan), clientsKeepLeader = !isSimulated(plan) } = settings;
    const hosted: HostedSystem<RaftProtocol> = {
      program: 'node.cjs',
      settings: { ...buildReplicaSettings(settings), batching },
      frames: 'share',
      createNode: createReplica,
      createWatch: (simulator) =>
        new InvariantChecker(simulator, watchOptions.staleReads ? INVARIANTS_WITHOUT_READS : undefined),
      connect: (world) =>
        new RaftCluster(world, plan.seed, settings.attemptTimeoutMs, {
          ...settings,
          clientsKeepLeader,
          log: (text) => observer.logLine({ at: world.clock.now(), node: 'client', level: 'info', text }),
        }),
    };
    // In the simulator, the invariant checker does this.
    const checkingObserver = withElectionSafetyCheck(observer, watchOptions.invariants && !isSimulated(plan));
    return startHosted(hosted, plan, settings, checkingObserver, watchOptions);
  },
};

function buildReplicaSettings(settings: RaftSettings) {
  const { simulation, electionTimeoutMs, reads, maxClockDriftPpm, snapshotThresholdBytes, bugs } = settings;
  const { appendEntriesMax, inflightMax, snapshotChunkBytes, limits, ...timing } =
    simulation?.replica ?? DEFAULT_TUNING;
  return {
    ...timing,
    ...(electionTimeoutMs !== undefined && { electionTicks: Math.ceil((electionTimeoutMs * MS) / timing.tickNs) }),
    reads,
    maxClockDriftPpm,
    snapshotThresholdBytes,
    snapshotChunkBytes,
    limits: { ...DEFAULT_LIMITS, appendEntriesMax, inflightMax, ...limits },
    bugs,
  };
}

interface ClientSettings extends Partial<Pick<RaftSettings, 'clientsKeepLeader' | 'clientCrashPpm' | 'simulation'>> {
  readonly log?: (text: string) => void;
}

/** Clients and an operator for a world of replicas. */
export class RaftCluster implements RunningSystem {
  readonly world: ReplicaWorld;
  readonly operator: Operator;
  /** Opening a session writes to the log: it needs a leader and a majority. */
  readonly connectingProvesService = true;
  readonly operations: ReadonlySet<string> = RAFT_OPERATIONS;
  readonly #seed: number;
  readonly #attemptTimeoutNs: number;
  readonly #keepsLeader: boolean;
  readonly #crashPpm: number;
  readonly #log: (text: string) => void;
  readonly #jitter;
  readonly #padding: Padding | undefined;
  readonly #sendsStrayRequests: boolean;
  #requestId = 0;
  /** Each client's latest request ID. */
  readonly #lastRequests: number[] = [];

  constructor(
    world: ReplicaWorld,
    seed: number,
    attemptTimeoutMs: number,
    { clientsKeepLeader = false, clientCrashPpm = 0, simulation, log = () => {} }: ClientSettings = {},
  ) {
    this.world = world;
    this.#seed = seed;
    this.#attemptTimeoutNs = attemptTimeoutMs * MS;
    this.#keepsLeader = clientsKeepLeader;
    this.#crashPpm = clientCrashPpm;
    this.#log = log;
    this.#jitter = draws(seed, 'client.jitter');
    this.#padding = simulation?.padding;
    this.#sendsStrayRequests = simulation?.strayRequests ?? false;
    const learners = world.nodes.filter((node) => simulation?.learners?.includes(node));
    this.operator = {
      abilities: ADMIN_ABILITIES,
      status: (node) => world.status(node),
      ask: (node, order, timeoutNs, done) => {
        const id = ++this.#requestId;
        world.request(node, { kind: 'admin', id, request: toAdminRequest(order, learners) }, timeoutNs, (result) => {
          if (result.kind !== 'response') done({ accepted: false, message: result.reason, leader: null });
          else if (result.response.ok) done({ accepted: true, message: 'accepted', leader: null });
          else done({ accepted: false, message: result.response.message, leader: result.response.leader });
        });
      },
    };
  }

  /** The client whose latest request has this ID, or null. */
  clientOf(requestId: number): number | null {
    const client = this.#lastRequests.indexOf(requestId);
    return client < 0 ? null : client;
  }

  #createClientWorld(): KvClientOptions['world'] {
    const { world } = this;
    if (!this.#sendsStrayRequests) return world;
    const request = withStrayRequests(world, draws(this.#seed, 'client.strays'), () => ++this.#requestId);
    return { nodes: world.nodes, clock: world.clock, request };
  }

  connect({ client, process, home, route }: ClientIdentity): Connection {
    const options: KvClientOptions = {
      world: this.#createClientWorld(),
      route,
      home,
      keepsLeader: this.#keepsLeader,
      nonce: `${this.#seed}-${process}`,
      nextRequestId: () => {
        const id = ++this.#requestId;
        this.#lastRequests[client] = id;
        return id;
      },
      jitter: (which = 0) => this.#jitter(process, which),
      attemptTimeoutNs: this.#attemptTimeoutNs,
    };
    const session =
      this.#crashPpm === 0
        ? new KvClient(options)
        : new CrashingClient(options, {
            ppm: this.#crashPpm,
            draw: draws(this.#seed, `client.crashes ${process}`),
            log: (text) => this.#log(`client ${client} ${text}`),
          });
    const executor =
      this.#padding === undefined
        ? session
        : withPadding(session, this.#padding, draws(this.#seed, `client.padding ${process}`));
    return {
      open: (timeoutNs, done) => session.prepare(timeoutNs, done),
      invoke: (operation, timeoutNs, done) =>
        executeOperation(
          executor,
          operation,
          timeoutNs,
          () => this.world.clock.now(),
          (outcome) => done(toClientAnswer(outcome)),
        ),
      close: () => {},
    };
  }
}

function toClientAnswer(outcome: CommandOutcome): ClientAnswer {
  const { node } = outcome;
  if (outcome.outcome === 'ok') return { outcome: 'ok', result: outcome.result, error: null, node };
  return { outcome: outcome.outcome, result: null, error: outcome.error, node };
}

function toAdminRequest(order: AdminOrder, learners: readonly string[]): AdminRequest {
  switch (order.order) {
    case 'voters':
      return {
        admin: 'change-members',
        voters: order.voters,
        learners: learners.filter((node) => !order.voters.includes(node)),
      };
    case 'transfer':
      return { admin: 'transfer-leadership', to: order.to };
    case 'compact':
      return { admin: 'compact' };
  }
}

/** Turns a user-defined node into a system that runs on processes and in the simulator. */

import { because } from '../../../history/reasons/reason.ts';
import type { NodeMistake } from '../../../history/trial-records.ts';
import { cloneViaJson } from '../../../runtime/plain-data.ts';
import { HOSTED_CAPABILITIES } from '../../../world/capabilities.ts';
import type { HostedWorld } from '../../../world/hosted-node.ts';
import { isSimulated } from '../../../world/name.ts';
import { createStatusOnlyOperator, type Operator } from '../../../world/operator.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { InvariantWatch } from '../../../world/simulator/watch.ts';
import { type HostedSystem, startHosted } from '../../hosted-system.ts';
import { withElectionSafetyCheck } from '../../one-leader.ts';
import type { ClientAnswer, Connection, RunningSystem, SystemObserver, TrialSystem } from '../../running-system.ts';
import { resolveHoldMs } from '../hold-time.ts';
import { buildOptionsSchema } from '../options.ts';
import { RaftWatch } from '../raft/watch.ts';
import { DefinedNode, type DefinedProtocol } from './defined-node.ts';
import { DeterminismGuard, findForbiddenImport } from './determinism-guard.ts';
import { createInvariantCheck } from './invariants.ts';
import type { NodeDefinition } from './node.ts';

const DEFAULT_NODE_COUNT = 3;
/** The nodes manage their own membership, so the nemesis cannot add a node or replace one that lost its disk. */
const CAPABILITIES = new Set(HOSTED_CAPABILITIES);

/** `file` is where the node is defined: each process imports it. */
export function createNodeSystem(definition: NodeDefinition, file: string): TrialSystem {
  return {
    name: definition.name,
    summary: '',
    size: { usual: definition.nodes ?? DEFAULT_NODE_COUNT },
    options: buildOptionsSchema(definition.options ?? {}),
    operations: new Set(definition.operations),
    invariants: Object.keys(definition.invariants ?? {}),
    guarantees: {
      majorityServes: definition.majorityServes ?? definition.raft,
      leaderOnly: definition.leaderOnly,
      limits: definition.limits,
    },
    holdMs: (options) => resolveHoldMs(definition, options),
    worlds: { processes: CAPABILITIES, simulator: CAPABILITIES },
    async start(plan, settings, observer, watchOptions) {
      const forbiddenImport = isSimulated(plan) ? findForbiddenImport(file) : null;
      if (forbiddenImport !== null) throw new Error(forbiddenImport);
      // This is misuse of the API, not a bug in the node's protocol, so the trial ends as broken.
      const determinismGuard = new DeterminismGuard(file, (problem) => observer.failure(problem, null));
      let hasMistake = false;
      const onMistake = (mistake: NodeMistake): void => {
        if (!hasMistake) observer.failure(because('function-failed', { ...mistake, system: definition.name }), null);
        hasMistake = true;
      };
      const nodeEvent: SystemObserver['nodeEvent'] = (event) =>
        event.mistake === undefined ? observer.nodeEvent(event) : onMistake(event.mistake);
      const hosted: HostedSystem<DefinedProtocol> = {
        program: 'defined-node.mjs',
        settings: { file, options: settings.options },
        // Each receiver gets a copy of a message, because a user's node may mutate it.
        frames: 'copy',
        createNode: (host, nodeSettings) =>
          new DefinedNode(definition, host, nodeSettings.id, plan.nodes, nodeSettings, determinismGuard),
        createWatch: (simulator) => createInvariantWatch(definition, simulator, onMistake, () => hasMistake),
        connect: (world) => new NodeCluster(world, definition, determinismGuard, onMistake),
        around: (simulate) => determinismGuard.runRestricted(simulate),
      };
      return startHosted(
        hosted,
        plan,
        settings,
        withElectionSafetyCheck({ ...observer, nodeEvent }, watchOptions.invariants && definition.raft),
        watchOptions,
      );
    },
  };
}

/** Checks Raft's safety rules and the user's invariants after each simulated event. */
function createInvariantWatch(
  { invariants }: NodeDefinition,
  simulator: SimulatorState,
  onMistake: (mistake: NodeMistake) => void,
  hasMistake: () => boolean,
): InvariantWatch {
  const raft = new RaftWatch(simulator, (cause) => onMistake({ name: 'status', cause }));
  const checkInvariants = invariants && createInvariantCheck(invariants, simulator, onMistake);
  return {
    onStart(node) {
      if (!hasMistake()) raft.onStart(node);
    },
    afterEvent(node) {
      // A call that was not carried out may have left the node in any state.
      if (hasMistake()) return;
      raft.afterEvent(node);
      checkInvariants?.();
    },
  };
}

class NodeCluster implements RunningSystem {
  readonly world: HostedWorld<DefinedProtocol>;
  readonly operator: Operator;
  readonly operations: ReadonlySet<string>;
  readonly connectingProvesService = false;
  readonly withRealClock: RunningSystem['withRealClock'];
  /** The id of each client's latest request. */
  readonly #lastRequests: number[] = [];
  readonly #onMistake: (mistake: NodeMistake) => void;
  #requestId = 0;

  constructor(
    world: HostedWorld<DefinedProtocol>,
    { operations }: NodeDefinition,
    determinismGuard: DeterminismGuard,
    onMistake: (mistake: NodeMistake) => void,
  ) {
    this.#onMistake = onMistake;
    this.world = world;
    this.withRealClock = isSimulated({ world: world.kind })
      ? (work) => determinismGuard.runUnrestricted(work)
      : undefined;
    this.operations = new Set(operations);
    const operator = createStatusOnlyOperator(world.clock, (node) => {
      const status = world.status(node);
      return status && { firstIndex: 0, lastIndex: 0, commitIndex: 0, ...status };
    });
    this.operator = { ...operator, managesOwnMembers: true };
  }

  clientOf(requestId: number): number | null {
    const client = this.#lastRequests.indexOf(requestId);
    return client < 0 ? null : client;
  }

  connect({ client, home }: { readonly client: number; readonly home: string }): Connection {
    const { world } = this;
    return {
      open: (_timeoutNs, done) => void world.clock.after(0, () => done(true)),
      invoke: ({ f, key, value, isUnconditional }, timeoutNs, done) => {
        const request = { kind: 'operation', id: ++this.#requestId, f, key, value };
        this.#lastRequests[client] = request.id;
        const complete = (answer: Omit<ClientAnswer, 'node'>): void => done({ ...answer, node: home });
        world.request(home, request, timeoutNs, (result) => {
          if (result.kind !== 'response')
            return complete({
              outcome: result.kind === 'not-sent' ? 'fail' : 'info',
              result: null,
              error: result.reason,
            });
          const { response } = result;
          if (!response.ok)
            return complete({ outcome: response.definite ? 'fail' : 'info', result: null, error: response.message });
          if (isUnconditional && response.result === false) {
            const cause = `${f} was answered with false, but counts as done: use reply.notDone or reply.unknown if it failed, and otherwise pass nothing`;
            this.#onMistake({ name: 'reply.ok', cause });
            return complete({ outcome: 'info', result: null, error: cause });
          }
          complete({ outcome: 'ok', result: cloneViaJson(response.result), error: null });
        });
      },
      close: () => {},
    };
  }
}

/** Turns a user-defined node into a system that runs on processes and in the simulator. */

import { because } from '../../../history/reasons/reason.ts';
import type { NodeMistake } from '../../../history/trial-records.ts';
import { cloneViaJson } from '../../../runtime/plain-data.ts';
import { HOSTED_CAPABILITIES } from '../../../world/capabilities.ts';
import type { HostedWorld } from '../../../world/hosted-node.ts';
import { createStatusOnlyOperator, type Operator } from '../../../world/operator.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { InvariantWatch } from '../../../world/simulator/watch.ts';
import { traitsOf } from '../../../world/traits.ts';
import { type HostedSystem, startHosted } from '../../hosted-system.ts';
import { checkingLeaders } from '../../one-leader.ts';
import type { Answer, Connection, RunningSystem, SystemObserver, TrialSystem } from '../../running-system.ts';
import { statedHoldMs } from '../hold-time.ts';
import { optionsSchema } from '../options.ts';
import { RaftWatch } from '../raft/watch.ts';
import { DefinedNode, type DefinedProtocol } from './defined-node.ts';
import { invariantCheck } from './invariants.ts';
import type { NodeDefinition } from './node.ts';
import { importPastHost, OnlyHost } from './only-host.ts';

const NODES = 3;
/** The nodes manage their own membership, so the nemesis cannot add a node or replace one that lost its disk. */
const CAPABILITIES = new Set(HOSTED_CAPABILITIES);

/** `file` is where the node is defined: each process imports it. */
export function nodeSystem(definition: NodeDefinition, file: string): TrialSystem {
  return {
    name: definition.name,
    summary: '',
    size: { usual: definition.nodes ?? NODES },
    options: optionsSchema(definition.options ?? {}),
    operations: new Set(definition.operations),
    invariants: Object.keys(definition.invariants ?? {}),
    holdMs: (options) => statedHoldMs(definition, options),
    worlds: { processes: CAPABILITIES, simulator: CAPABILITIES },
    async start(plan, settings, observer, watching) {
      const past = traitsOf(plan).isDeterministic ? importPastHost(file) : null;
      if (past !== null) throw new Error(past);
      // This is misuse of the API, not a bug in the node's protocol, so the trial ends as broken.
      const onlyHost = new OnlyHost(file, (problem) => observer.failure(problem, null));
      let mistaken = false;
      const onMistake = (mistake: NodeMistake): void => {
        if (!mistaken) observer.failure(because('function-failed', { ...mistake, system: definition.name }), null);
        mistaken = true;
      };
      const nodeEvent: SystemObserver['nodeEvent'] = (event) =>
        event.mistake === undefined ? observer.nodeEvent(event) : onMistake(event.mistake);
      const hosted: HostedSystem<DefinedProtocol> = {
        program: 'defined-node.mjs',
        settings: { file, options: settings.options },
        // A node may change what it was sent.
        frames: 'copy',
        createNode: (host, own) => new DefinedNode(definition, host, own.id, plan.nodes, own, onlyHost),
        createWatch: (core) => watchOf(definition, core, onMistake, () => mistaken),
        connect: (world) => new NodeCluster(world, definition, onlyHost),
        around: (simulate) => onlyHost.during(simulate),
      };
      return startHosted(
        hosted,
        plan,
        settings,
        checkingLeaders({ ...observer, nodeEvent }, watching.invariants && definition.raft),
        watching,
      );
    },
  };
}

function watchOf(
  { invariants }: NodeDefinition,
  core: SimulatorState,
  onMistake: (mistake: NodeMistake) => void,
  isMistaken: () => boolean,
): InvariantWatch {
  const raft = new RaftWatch(core, (cause) => onMistake({ name: 'status', cause }));
  const checkInvariants = invariants && invariantCheck(invariants, core, onMistake);
  return {
    onStart(node) {
      if (!isMistaken()) raft.onStart(node);
    },
    afterEvent(node) {
      // A call that was not carried out may have left the node in any state.
      if (isMistaken()) return;
      raft.afterEvent(node);
      checkInvariants?.();
    },
  };
}

class NodeCluster implements RunningSystem {
  readonly world: HostedWorld<DefinedProtocol>;
  readonly operator: Operator;
  readonly operations: ReadonlySet<string>;
  readonly provesService = false;
  readonly withRealClock: RunningSystem['withRealClock'];
  #requestId = 0;

  constructor(world: HostedWorld<DefinedProtocol>, { operations }: NodeDefinition, onlyHost: OnlyHost) {
    this.world = world;
    this.withRealClock = traitsOf({ world: world.kind }).isDeterministic ? (work) => onlyHost.outside(work) : undefined;
    this.operations = new Set(operations);
    const operator = createStatusOnlyOperator(world.clock, (node) => {
      const status = world.status(node);
      return status && { firstIndex: 0, lastIndex: 0, commitIndex: 0, ...status };
    });
    this.operator = { ...operator, managesOwnMembers: true };
  }

  connect({ home }: { readonly home: string }): Connection {
    const { world } = this;
    return {
      open: (_timeoutNs, done) => void world.clock.after(0, () => done(true)),
      invoke: ({ f, key, value }, timeoutNs, done) => {
        const request = { kind: 'operation', id: ++this.#requestId, f, key, value };
        const tell = (answer: Omit<Answer, 'node'>): void => done({ ...answer, node: home });
        world.request(home, request, timeoutNs, (result) => {
          if (result.kind !== 'response')
            return tell({ outcome: result.kind === 'not-sent' ? 'fail' : 'info', result: null, error: result.reason });
          const { response } = result;
          if (!response.ok)
            return tell({ outcome: response.definite ? 'fail' : 'info', result: null, error: response.message });
          tell({ outcome: 'ok', result: cloneViaJson(response.result), error: null });
        });
      },
      close: () => {},
    };
  }
}

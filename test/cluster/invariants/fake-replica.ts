/** Fake replicas whose state a test sets directly, to trigger each invariant. */

import { InvariantChecker, STATE_INVARIANTS } from '../../../cluster/invariants/checker.ts';
import type { InspectableReplica } from '../../../cluster/invariants/observed-replica.ts';
import type { ProgressView, RaftView } from '../../../cluster/raft/raft.ts';
import type { Entry, Membership } from '../../../cluster/raft/ready.ts';
import type { RaftFrame, RaftRole } from '../../../cluster/raft/types.ts';
import type { ClientRequest } from '../../../cluster/replica/client-protocol.ts';
import type { RaftProtocol, ReplicaHost } from '../../../cluster/replica/host.ts';
import {
  encodeBatch,
  formatEntryRecord,
  formatHardStateRecord,
  formatStartRecord,
  LOG_FORMAT,
  segmentName,
} from '../../../cluster/replica/log-format.ts';
import type { ReplicaBacklog } from '../../../cluster/replica/replica.ts';
import { SimulatedWorld } from '../../../world/simulator/world.ts';
import { buildFaultFreeOptions, createRecordingObserver, MS } from '../../world/simulator/stub-replica.ts';

export const MEMBERS: Membership = { voters: ['n1', 'n2', 'n3'], outgoing: null, learners: [] };

export function command(index: number, term: number, data = `c${index}`): Entry {
  return { index, term, kind: 'command', data };
}

/** A fake replica with state but no behaviour. */
export class FakeReplica implements InspectableReplica {
  readonly host: ReplicaHost;
  readonly id: string;
  term = 1;
  vote: string | null = null;
  role: RaftRole = 'follower';
  leader: string | null = null;
  commit = 0;
  applied = 0;
  baseIndex = 0;
  baseTerm = 0;
  snapshotIndex = 0;
  entries: Entry[] = [];
  membership = MEMBERS;
  membershipIndex = 0;
  progress = new Map<string, ProgressView>();
  stateHash = 0;
  durableIndex = 0;
  pending = 0;
  raftBacklog: ReplicaBacklog['raft'] = {
    preVoteRounds: 0,
    round: 0,
    forwardedBatch: null,
    transferTo: null,
    catchUp: null,
    departed: 0,
    leaderReads: 0,
    outbox: 0,
    waitingReads: 0,
    forwardedReads: 0,
    incomingIndex: null,
    followers: new Map(),
    votes: new Map(),
  };
  /** Its frame handler. */
  handle: (from: string, frame: RaftFrame) => void = () => {};
  private readonly raft: RaftView;

  constructor(host: ReplicaHost, id: string) {
    this.host = host;
    this.id = id;
    const state = this;
    this.raft = {
      id,
      get term() {
        return state.term;
      },
      get vote() {
        return state.vote;
      },
      get role() {
        return state.role;
      },
      get leader() {
        return state.leader;
      },
      get commit() {
        return state.commit;
      },
      get applied() {
        return state.applied;
      },
      get baseIndex() {
        return state.baseIndex;
      },
      get baseTerm() {
        return state.baseTerm;
      },
      get lastIndex() {
        return state.baseIndex + state.entries.length;
      },
      get lastTerm() {
        return state.entries.at(-1)?.term ?? state.baseTerm;
      },
      get durableIndex() {
        return state.durableIndex;
      },
      get snapshotIndex() {
        return state.snapshotIndex;
      },
      termAt: (index) =>
        index === state.baseIndex ? state.baseTerm : (state.entries[index - state.baseIndex - 1]?.term ?? null),
      entryAt: (index) => state.entries[index - state.baseIndex - 1] ?? null,
      get membership() {
        return state.membership;
      },
      get membershipIndex() {
        return state.membershipIndex;
      },
      get progress() {
        return state.progress;
      },
    };
    host.statusChanged(this.status());
    const tick = () => host.after(MS, tick);
    tick();
  }

  onFrame(from: string, frame: RaftFrame): void {
    this.handle(from, frame);
  }
  onRequest(connection: number, { id }: ClientRequest): void {
    this.host.respond(connection, { id, ok: true, result: null });
  }

  status() {
    const { id, role, term, commit: commitIndex, applied: appliedIndex } = this;
    return {
      id,
      role,
      term,
      leader: null,
      commitIndex,
      appliedIndex,
      firstIndex: 1,
      lastIndex: 0,
      voters: [],
      learners: [],
    };
  }

  inspect() {
    return {
      raft: this.raft,
      appliedIndex: this.applied,
      machine: { hash: () => this.stateHash, hasApplied: () => true },
    };
  }

  backlog(): ReplicaBacklog {
    const state = this;
    return {
      get raft() {
        return state.raftBacklog;
      },
      get pending() {
        return state.pending;
      },
      sessions: 0,
      unbatchedReads: [],
      awaitedIndex: Infinity,
      awaitsDisk: false,
    };
  }

  /** Puts entries and hard state on disk and waits until they are durable. */
  store(entries: readonly Entry[]): void {
    const membership = this.membership;
    const start = { format: LOG_FORMAT, node: this.id, segment: 1, base: { index: 0, term: 0, membership } } as const;
    const state = formatHardStateRecord({ term: this.term, vote: this.vote, commit: 0 });
    const records = formatStartRecord(start) + state + entries.map(formatEntryRecord).join('');
    this.host.disk.append(segmentName(1), encodeBatch(1, records));
    this.host.disk.sync(segmentName(1), () => {});
  }
}

export function createFakeReplicaWorld(invariants = STATE_INVARIANTS, reads: 'read-index' | 'lease' = 'read-index') {
  const seen = createRecordingObserver();
  const replicas = new Map<string, FakeReplica>();
  const faultFree = buildFaultFreeOptions(3, 1);
  const options = { ...faultFree, settings: { ...faultFree.settings, reads } };
  const world = new SimulatedWorld<RaftProtocol>(options, seen, {
    createNode: (host, { id }) => {
      const replica = new FakeReplica(host, id);
      const before = replicas.get(id);
      // The state that a real replica would recover from disk.
      if (before !== undefined)
        Object.assign(replica, { term: before.term, vote: before.vote, entries: before.entries });
      replicas.set(id, replica);
      return replica;
    },
    // Hand-made states would fail the invariants that require a justification for each step.
    createWatch: (core) => new InvariantChecker(core, invariants),
  });
  world.run(200 * MS);
  const node = (id: string) => replicas.get(id) as FakeReplica;
  const a = node('n1');
  const b = node('n2');
  const c = node('n3');
  const later = () => world.run(world.now + 5 * MS);
  /** Names of the invariants violated so far. These replicas exchange no messages, so liveness does not apply. */
  const broken = () => seen.broken.flatMap(({ kind, invariant }) => (kind === 'safety' ? [invariant] : []));
  return { world, seen, node, a, b, c, later, broken };
}

/** A frame of the given type. */
export function frame(type: string, term: number, more: object = {}): RaftFrame {
  return { type, term, ...more };
}

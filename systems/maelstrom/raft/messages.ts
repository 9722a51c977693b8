/** Learns roles and terms from the messages between nodes, so that faults can aim at the leader of any Raft. */

import { because } from '../../../history/reasons/reason.ts';
import type { NodeStatus } from '../../../world/operator.ts';
import type { Clock, NodeId } from '../../../world/world.ts';
import type { ElectionTiming, SystemObserver } from '../../running-system.ts';
import type { Body } from '../message.ts';
import type { MaelstromOptions } from '../options.ts';
import type { Parcel, Place } from '../router.ts';
import { tellingOnce } from './broken-rules.ts';
import { CommitRules } from './commit-rules.ts';
import { ElectionRules } from './election-rules.ts';
import { RaftNames, type Reading } from './names.ts';

/** A request for a vote that a node has received. */
interface Asked {
  readonly from: NodeId;
  readonly id: unknown;
  readonly term: number | undefined;
  readonly isPreVote: boolean;
}

const REQUESTS_KEPT = 64;
const TYPES_NAMED = 8;
/**
 * Messages without a leader that are not about votes. With fewer, faults may only have kept the nodes from electing
 * anyone.
 */
const UNRECOGNISED_MAX = 10;
const UNKNOWN: NodeStatus = { role: 'running', term: 0, voters: [], firstIndex: 0, lastIndex: 0, commitIndex: 0 };

export class RaftMessages {
  /** Whether any node has sent one of Raft's requests. */
  isRecognised = false;
  readonly #isRaft: boolean | undefined;
  readonly #names: RaftNames;
  readonly #rules: ElectionRules;
  readonly #commits: CommitRules;
  readonly #observer: SystemObserver;
  readonly #clock: Clock;
  readonly #changed: (node: NodeId, status: NodeStatus) => void;
  readonly #statuses = new Map<NodeId, NodeStatus>();
  readonly #asked = new Map<NodeId, Asked[]>();
  /** When each follower last heard from a leader. */
  readonly #heardAt = new Map<NodeId, number>();
  #timeoutNs: number | null = null;
  /** Until there is a leader: the types of messages, with their numbers. */
  #types: Map<string, number> | null = new Map();
  #sawElection = false;
  #sawVote = false;

  /** `changed` hears of each new role or term. */
  constructor(
    options: MaelstromOptions,
    observer: SystemObserver,
    { clock, nodes }: Pick<Place, 'clock' | 'nodes'>,
    changed: (node: NodeId, status: NodeStatus) => void,
  ) {
    this.#isRaft = options.raft ?? (options['raft-state'] || undefined);
    this.#names = new RaftNames(options);
    const broken = tellingOnce((violation) =>
      this.#isRaft ? observer.invariantBroken(violation, null) : observer.clue?.(violation),
    );
    this.#rules = new ElectionRules(nodes.length, broken);
    this.#commits = new CommitRules(broken);
    this.#observer = observer;
    this.#clock = clock;
    this.#changed = changed;
  }

  get elections(): ElectionTiming | undefined {
    return this.isRecognised ? { timeoutNs: this.#timeoutNs } : undefined;
  }

  statusOf(node: NodeId): NodeStatus | null {
    return this.#statuses.get(node) ?? null;
  }

  restarted(node: NodeId): void {
    this.#heardAt.delete(node);
    if (this.#statuses.has(node)) this.#statuses.set(node, UNKNOWN);
  }

  sent({ from, message: { dest: to, body }, sentAt }: Parcel): void {
    if (this.#isRaft === false) return;
    this.#countType(String(body.type));
    if (!this.isRecognised && !this.#names.isRequest(body)) return;
    const reading = this.#names.read(body);
    const { kind, term } = reading;
    this.#commits.sent(reading, { from, to, sentAt });
    if (reading.granted !== undefined) this.#answered(reading, body, from, to, sentAt);
    if (term === undefined) return;
    if (kind === 'request-vote') {
      this.#campaigned(from);
      this.#rules.campaigned(term, { from, to, sentAt });
      // Threads may send a request after the votes have come in.
      if (term !== this.statusOf(from)?.term || this.statusOf(from)?.role !== 'leader')
        this.#set(from, 'candidate', term);
    } else if (kind === 'append-entries') {
      this.#types = null;
      // The first leader may have been appointed.
      this.#sawElection ||= term > 1 || this.statusOf(from)?.role === 'candidate';
      this.#set(from, 'leader', term, reading);
      this.#rules.led(term, { from, to, sentAt });
    }
  }

  /** Only needed once Raft is recognised. A paused process gets the message, but does not act on it yet. */
  received(from: NodeId, to: NodeId, body: Body, isPaused = false): void {
    const reading = this.#names.read(body);
    const { kind, term, granted } = reading;
    this.#commits.received(reading, from, to);
    const isAsking = kind === 'request-vote' || (kind === 'pre-vote' && granted !== true && !body.in_reply_to);
    if (isAsking) {
      const asked = { from, id: body.msg_id, term, isPreVote: kind === 'pre-vote' };
      this.#asked.set(to, [asked, ...(this.#asked.get(to) ?? []).slice(0, REQUESTS_KEPT)]);
    }
    if (term === undefined || from === to) return;
    if (isAsking) this.#rules.asked(term, from, to);
    if (isPaused || kind === 'pre-vote') return;
    const own = this.statusOf(to) ?? UNKNOWN;
    const isLed = kind === 'append-entries' && term >= own.term;
    if (isLed) this.#heardAt.set(to, this.#clock.now());
    if (term > own.term || (isLed && own.role !== 'leader')) this.#set(to, 'follower', term);
  }

  /** A user who asks for Raft's rules must not get a pass from rules that saw nothing. */
  requireRecognition(): void {
    if (!this.#isRaft) return;
    const types = [...(this.#types ?? [])];
    const unknown = types
      .filter(([type]) => !this.#names.isAboutVotes(type))
      .reduce((sum, [, count]) => sum + count, 0);
    const names = types.slice(0, TYPES_NAMED).map(([type]) => type.slice(0, 40));
    const fail = (name: string, advice: string): void =>
      this.#observer.failure(because('raft-unrecognised', { name, advice }), null);
    if (unknown > (this.isRecognised ? UNRECOGNISED_MAX : 0))
      fail(
        'leader',
        `its type (${names.join(', ')}?) with --set append-entries=TYPE, and the term with --set term-field=NAME`,
      );
    else if (this.#sawElection && !this.#sawVote)
      fail(
        'vote',
        "the request's type with --set request-vote=TYPE, and the reply's boolean with --set granted-field=NAME",
      );
  }

  #countType(type: string): void {
    const count = this.#types?.get(type) ?? 0;
    if (this.#types !== null && (count > 0 || this.#types.size < 100)) this.#types.set(type, count + 1);
  }

  /** It counts as a vote only if the request that it answers is certain. */
  #answered({ kind, term, granted, isPreVote }: Reading, body: Body, from: NodeId, to: NodeId, sentAt: number): void {
    if (kind === 'pre-vote') return;
    const requests = (this.#asked.get(from) ?? []).filter((asked) => asked.from === to);
    const [request, ...others] = body.in_reply_to
      ? requests.filter(({ id }) => id === body.in_reply_to)
      : requests.filter((asked) => kind === 'vote' && (term ?? asked.term) === asked.term);
    if (request?.term === undefined || (kind !== 'vote' && term !== undefined && term !== request.term)) return;
    this.#sawVote ||= granted === true && requests.some((one) => !one.isPreVote);
    const isUnclear = term === undefined && others.some((other) => other.term !== request.term);
    const mayBePreVote =
      request.isPreVote || (!body.in_reply_to && isPreVote !== false && requests.some((one) => one.isPreVote));
    if (isUnclear || mayBePreVote) return;
    if (granted) this.#rules.voted(request.term, { from, to, sentAt });
    // A refusal carries the voter's own term. Without an id, it may answer the request of an earlier one.
    else if (body.in_reply_to && kind === 'vote' && others.length === 0)
      this.#rules.refused(request.term, { from, to, sentAt });
  }

  #campaigned(node: NodeId): void {
    const heardAt = this.#heardAt.get(node);
    this.#heardAt.delete(node);
    if (heardAt !== undefined) this.#timeoutNs = Math.min(this.#timeoutNs ?? Infinity, this.#clock.now() - heardAt);
  }

  #set(node: NodeId, role: string, term: number, { lastIndex = 0, commitIndex = 0 }: Partial<Reading> = {}): void {
    this.isRecognised = true;
    const before = this.statusOf(node) ?? UNKNOWN;
    const isSame = before.role === role && before.term === term;
    if (isSame && lastIndex <= before.lastIndex && commitIndex <= before.commitIndex) return;
    const status = {
      ...UNKNOWN,
      role,
      term,
      lastIndex: Math.max(lastIndex, isSame ? before.lastIndex : 0),
      commitIndex,
    };
    this.#statuses.set(node, status);
    if (!isSame) this.#changed(node, status);
  }
}

/**
 * Watches the messages between Maelstrom nodes for Raft's RPCs. From them it infers each node's role and term, so that
 * faults can aim at the leader of any Raft, and it feeds the election and commit rules.
 *
 * A broken rule is a violation only if the user has said that the program is a Raft (`--set raft=true` or
 * `raft-state=true`). Otherwise it is a clue, which reports show but which changes no outcome.
 */

import { because } from '../../../history/reasons/reason.ts';
import type { NodeStatus } from '../../../world/operator.ts';
import type { Clock, NodeId } from '../../../world/world.ts';
import type { ElectionTiming, SystemObserver } from '../../running-system.ts';
import type { MessageBody } from '../message.ts';
import type { MaelstromOptions } from '../options.ts';
import type { RoutedMessage, RouterContext } from '../router.ts';
import { CommitRules } from './commit-rules.ts';
import { ElectionRules } from './election-rules.ts';
import { type RaftFields, RaftMessageParser } from './parser.ts';
import { createViolationReporter } from './violations.ts';

/** A request for a vote that a node has received. */
interface VoteRequest {
  readonly from: NodeId;
  readonly id: unknown;
  readonly term: number | undefined;
  readonly isPreVote: boolean;
}

const REQUESTS_KEPT = 64;
const TYPES_NAMED = 8;
const TYPES_COUNTED_MAX = 100;
/**
 * How many messages that are not about votes may pass without any leader, before we conclude that AppendEntries goes
 * unrecognised. With fewer, faults may only have prevented an election.
 */
const UNRECOGNISED_MAX = 10;
const UNKNOWN_STATUS: NodeStatus = {
  role: 'running',
  term: 0,
  voters: [],
  firstIndex: 0,
  lastIndex: 0,
  commitIndex: 0,
};

export class RaftMonitor {
  /** Whether any node has sent one of Raft's requests. */
  isRecognised = false;
  readonly #isRaft: boolean | undefined;
  readonly #parser: RaftMessageParser;
  readonly #electionRules: ElectionRules;
  readonly #commitRules: CommitRules;
  readonly #observer: SystemObserver;
  readonly #clock: Clock;
  readonly #onStatusChange: (node: NodeId, status: NodeStatus) => void;
  readonly #statuses = new Map<NodeId, NodeStatus>();
  readonly #voteRequests = new Map<NodeId, VoteRequest[]>();
  /** When each follower last heard from a leader. */
  readonly #lastLeaderContactAt = new Map<NodeId, number>();
  #shortestElectionTimeoutNs: number | null = null;
  /** How many messages of each type were sent. Null once there has been a leader. */
  #typeCounts: Map<string, number> | null = new Map();
  #sawElection = false;
  #sawVote = false;

  /** `onStatusChange` is called for each new role or term. */
  constructor(
    options: MaelstromOptions,
    observer: SystemObserver,
    { clock, nodes }: Pick<RouterContext, 'clock' | 'nodes'>,
    onStatusChange: (node: NodeId, status: NodeStatus) => void,
  ) {
    this.#isRaft = options.raft ?? (options['raft-state'] || undefined);
    this.#parser = new RaftMessageParser(options);
    const reportViolation = createViolationReporter((violation) =>
      this.#isRaft ? observer.invariantBroken(violation, null) : observer.clue?.(violation),
    );
    this.#electionRules = new ElectionRules(nodes.length, reportViolation);
    this.#commitRules = new CommitRules(reportViolation);
    this.#observer = observer;
    this.#clock = clock;
    this.#onStatusChange = onStatusChange;
  }

  get elections(): ElectionTiming | undefined {
    return this.isRecognised ? { timeoutNs: this.#shortestElectionTimeoutNs } : undefined;
  }

  statusOf(node: NodeId): NodeStatus | null {
    return this.#statuses.get(node) ?? null;
  }

  onRestart(node: NodeId): void {
    this.#lastLeaderContactAt.delete(node);
    if (this.#statuses.has(node)) this.#statuses.set(node, UNKNOWN_STATUS);
  }

  onSend({ from, message: { dest: to, body }, sentAt }: RoutedMessage): void {
    if (this.#isRaft === false) return;
    this.#countType(String(body.type));
    if (!this.isRecognised && !this.#parser.isRequest(body)) return;
    const fields = this.#parser.parse(body);
    const { kind, term } = fields;
    this.#commitRules.onSend(fields, { from, to, sentAt });
    if (fields.granted !== undefined) this.#onVoteReply(fields, body, from, to, sentAt);
    if (term === undefined) return;
    if (kind === 'request-vote') {
      this.#measureElectionTimeout(from);
      this.#electionRules.onVoteRequestSent(term, { from, to, sentAt });
      // Threads may send a request after the votes have come in.
      if (term !== this.statusOf(from)?.term || this.statusOf(from)?.role !== 'leader')
        this.#updateStatus(from, 'candidate', term);
    } else if (kind === 'append-entries') {
      this.#typeCounts = null;
      // The first leader may have been appointed.
      this.#sawElection ||= term > 1 || this.statusOf(from)?.role === 'candidate';
      this.#updateStatus(from, 'leader', term, fields);
      this.#electionRules.onAppendEntries(term, { from, to, sentAt });
    }
  }

  /** Only needed once Raft is recognised. A paused process gets the message, but does not act on it yet. */
  onReceive(from: NodeId, to: NodeId, body: MessageBody, isPaused = false): void {
    const fields = this.#parser.parse(body);
    const { kind, term, granted } = fields;
    this.#commitRules.onReceive(fields, from, to);
    const isVoteRequest = kind === 'request-vote' || (kind === 'pre-vote' && granted !== true && !body.in_reply_to);
    if (isVoteRequest) {
      const voteRequest = { from, id: body.msg_id, term, isPreVote: kind === 'pre-vote' };
      this.#voteRequests.set(to, [voteRequest, ...(this.#voteRequests.get(to) ?? []).slice(0, REQUESTS_KEPT)]);
    }
    if (term === undefined || from === to) return;
    if (isVoteRequest) this.#electionRules.onVoteRequestReceived(term, from, to);
    if (isPaused || kind === 'pre-vote') return;
    const receiverStatus = this.statusOf(to) ?? UNKNOWN_STATUS;
    const isFromCurrentLeader = kind === 'append-entries' && term >= receiverStatus.term;
    if (isFromCurrentLeader) this.#lastLeaderContactAt.set(to, this.#clock.now());
    if (term > receiverStatus.term || (isFromCurrentLeader && receiverStatus.role !== 'leader'))
      this.#updateStatus(to, 'follower', term);
  }

  /**
   * Fails the test setup if the user asked for Raft's rules, but no leader or no vote was recognised. Rules that saw
   * nothing must not give a pass.
   */
  requireRecognition(): void {
    if (!this.#isRaft) return;
    const types = [...(this.#typeCounts ?? [])];
    const unrecognisedCount = types
      .filter(([type]) => !this.#parser.isAboutVotes(type))
      .reduce((sum, [, count]) => sum + count, 0);
    const names = types.slice(0, TYPES_NAMED).map(([type]) => type.slice(0, 40));
    const fail = (name: string, advice: string): void =>
      this.#observer.failure(because('raft-unrecognised', { name, advice }), null);
    if (unrecognisedCount > (this.isRecognised ? UNRECOGNISED_MAX : 0))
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
    const count = this.#typeCounts?.get(type) ?? 0;
    if (this.#typeCounts !== null && (count > 0 || this.#typeCounts.size < TYPES_COUNTED_MAX))
      this.#typeCounts.set(type, count + 1);
  }

  /** Matches a reply to its RequestVote. It counts only if that request is certain and was not a pre-vote. */
  #onVoteReply(
    { kind, term, granted, isPreVote }: RaftFields,
    body: MessageBody,
    from: NodeId,
    to: NodeId,
    sentAt: number,
  ): void {
    if (kind === 'pre-vote') return;
    const requests = (this.#voteRequests.get(from) ?? []).filter((voteRequest) => voteRequest.from === to);
    const [request, ...others] = body.in_reply_to
      ? requests.filter(({ id }) => id === body.in_reply_to)
      : requests.filter((voteRequest) => kind === 'vote' && (term ?? voteRequest.term) === voteRequest.term);
    if (request?.term === undefined || (kind !== 'vote' && term !== undefined && term !== request.term)) return;
    this.#sawVote ||= granted === true && requests.some((voteRequest) => !voteRequest.isPreVote);
    const isTermAmbiguous = term === undefined && others.some((other) => other.term !== request.term);
    const mayBePreVote =
      request.isPreVote ||
      (!body.in_reply_to && isPreVote !== false && requests.some((voteRequest) => voteRequest.isPreVote));
    if (isTermAmbiguous || mayBePreVote) return;
    if (granted) this.#electionRules.onVoteGranted(request.term, { from, to, sentAt });
    // A refusal carries the voter's own term. Without an id, it may answer the request of an earlier one.
    else if (body.in_reply_to && kind === 'vote' && others.length === 0)
      this.#electionRules.onVoteRefused(request.term, { from, to, sentAt });
  }

  #measureElectionTimeout(node: NodeId): void {
    const lastContactAt = this.#lastLeaderContactAt.get(node);
    this.#lastLeaderContactAt.delete(node);
    if (lastContactAt !== undefined)
      this.#shortestElectionTimeoutNs = Math.min(
        this.#shortestElectionTimeoutNs ?? Infinity,
        this.#clock.now() - lastContactAt,
      );
  }

  #updateStatus(
    node: NodeId,
    role: string,
    term: number,
    { lastIndex = 0, commitIndex = 0 }: Partial<RaftFields> = {},
  ): void {
    this.isRecognised = true;
    const before = this.statusOf(node) ?? UNKNOWN_STATUS;
    const isSame = before.role === role && before.term === term;
    if (isSame && lastIndex <= before.lastIndex && commitIndex <= before.commitIndex) return;
    const status = {
      ...UNKNOWN_STATUS,
      role,
      term,
      lastIndex: Math.max(lastIndex, isSame ? before.lastIndex : 0),
      commitIndex,
    };
    this.#statuses.set(node, status);
    if (!isSame) this.#onStatusChange(node, status);
  }
}

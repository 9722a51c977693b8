/** Variants of Raft's replication on a network that loses, repeats and reorders. An election takes one step. */

import { below, draws, pick } from '../../../../runtime/draw.ts';

export type Mistake = 'older term' | 'term of the last entry' | 'no majority' | 'outdated leader';

/** Indexes begin at 1, and an entry is just its term. */
type Content =
  | { kind: 'append'; previous: number; previousTerm: number; entries: number[]; commit: number }
  | { kind: 'snapshot'; log: number[] }
  | { kind: 'reply'; ok: boolean; index: number };
export type Packet = Content & { from: Server; to: Server; term: number };

interface Server {
  readonly id: string;
  term: number;
  log: number[];
  commit: number;
  /** Null unless it leads. */
  peers: Map<Server, { next: number; match: number }> | null;
}

const STEPS = 500;

export class Model {
  readonly servers: Server[];
  readonly #below: (count: number) => number;
  readonly #mistake: Mistake | undefined;
  readonly #variant;
  readonly #network: Packet[] = [];
  readonly #events: (readonly ['sent' | 'received', Packet])[] = [];
  #cutOff: Server | undefined;
  #lastTerm = 0;

  constructor(seed: number, mistake?: Mistake) {
    const draw = draws(seed, 'model');
    let drawn = 0;
    this.#below = (count) => below(draw(drawn++), count);
    this.#mistake = mistake;
    this.#variant = {
      noOp: pick(draw(0, 1), ['none', 'none', 'sent at once', 'found by probing']),
      cap: pick(draw(0, 2), ['none', 'match', 'message']),
      batch: pick(draw(0, 3), [1, 3, 100]),
      pipelines: this.#oneIn(2),
      snapshots: this.#oneIn(3),
      commitsWhatAllHave: this.#oneIn(2),
      storesCommit: this.#oneIn(2),
      ignoresOldTerms: this.#oneIn(2),
    };
    const length = pick(draw(0, 4), [2, 3, 3, 3, 4, 5]);
    this.servers = Array.from({ length }, (_, at) => ({ id: `n${at}`, term: 0, log: [], commit: 0, peers: null }));
  }

  run() {
    for (let step = 0; step < STEPS; step++) {
      const server = this.servers[this.#below(this.servers.length)] as Server;
      if (step === 0 || this.#oneIn(30)) this.#elect(server);
      else if (this.#oneIn(50)) this.#cutOff = this.#oneIn(3) ? undefined : server;
      else if (this.#oneIn(100)) this.#restart(server);
      else if (server.peers && this.#oneIn(5)) server.log.push(server.term);
      else if (server.peers && this.#oneIn(3)) this.#broadcast(server);
      else this.#deliver();
    }
    return this.#events;
  }

  #oneIn(count: number): boolean {
    return this.#below(count) === 0;
  }

  #restart(server: Server): void {
    server.peers = null;
    if (!this.#variant.storesCommit) server.commit = 0;
  }

  #elect(server: Server): void {
    const rank = ({ log }: Server): number => (log.at(-1) ?? 0) * 2 * STEPS + log.length;
    const voters = this.servers.filter(
      (voter) => voter !== this.#cutOff && (rank(voter) <= rank(server) || this.#mistake === 'outdated leader'),
    );
    if (server === this.#cutOff || 2 * voters.length <= this.servers.length) return;
    const term = ++this.#lastTerm;
    for (const voter of voters) Object.assign(voter, { term, peers: null });
    if (this.#variant.noOp === 'found by probing') server.log.push(term);
    const others = this.servers.filter((other) => other !== server);
    server.peers = new Map(others.map((other) => [other, { next: server.log.length + 1, match: 0 }]));
    if (this.#variant.noOp === 'sent at once') server.log.push(term);
    this.#broadcast(server);
  }

  #broadcast(leader: Server): void {
    const { batch, cap, snapshots, pipelines } = this.#variant;
    const { log } = leader;
    for (const [to, peer] of leader.peers ?? []) {
      const previous = peer.next - 1;
      const entries = log.slice(previous, previous + batch);
      const limit = cap === 'match' ? peer.match : cap === 'message' ? previous + entries.length : Infinity;
      const commit = Math.min(leader.commit, limit);
      const previousTerm = log[previous - 1] ?? 0;
      if (snapshots && previous < leader.commit - 1)
        this.#send(leader, to, { kind: 'snapshot', log: log.slice(0, leader.commit) });
      else this.#send(leader, to, { kind: 'append', previous, previousTerm, entries, commit });
      if (pipelines) peer.next += entries.length;
    }
  }

  #send(from: Server, to: Server, content: Content): void {
    const packet = { ...content, from, to, term: from.term };
    this.#events.push(['sent', packet]);
    if (from !== this.#cutOff && to !== this.#cutOff && !this.#oneIn(10)) this.#network.push(packet);
  }

  #deliver(): void {
    const [packet] = this.#network.splice(this.#below(this.#network.length), 1);
    if (packet === undefined) return;
    if (this.#oneIn(10)) this.#network.push(packet);
    this.#events.push(['received', packet]);
    const { from, to, term } = packet;
    if (term > to.term) Object.assign(to, { term, peers: null });
    if (term < to.term && (packet.kind === 'reply' || this.#variant.ignoresOldTerms)) return;
    if (packet.kind === 'reply') this.#count(packet);
    else if (term < to.term || (packet.kind === 'append' && (to.log[packet.previous - 1] ?? 0) !== packet.previousTerm))
      this.#send(to, from, { kind: 'reply', ok: false, index: to.commit });
    else if (packet.kind === 'append') this.#store(packet, packet.previous, packet.entries, packet.commit);
    else this.#store(packet, 0, packet.log, packet.log.length);
  }

  #store({ from, to }: Packet, previous: number, entries: number[], commit: number): void {
    for (const [at, term] of entries.entries())
      if (to.log[previous + at] !== term) to.log = [...to.log.slice(0, previous + at), term];
    const index = previous + entries.length;
    to.commit = Math.max(to.commit, Math.min(commit, index));
    if (this.#oneIn(100)) this.#restart(to);
    else this.#send(to, from, { kind: 'reply', ok: true, index });
  }

  #count({ from, to: leader, ok, index }: Packet & { kind: 'reply' }): void {
    const { peers, log, term } = leader;
    const peer = peers?.get(from);
    if (!peers || !peer) return;
    if (ok) peer.match = Math.max(peer.match, index);
    peer.next = ok ? Math.max(peer.next, index + 1) : Math.min(log.length, Math.max(peer.match, index)) + 1;
    const matches = [log.length, ...[...peers.values()].map(({ match }) => match)].sort((a, b) => b - a);
    const held = matches[Math.floor(matches.length / 2) - (this.#mistake === 'no majority' ? 1 : 0)] ?? 0;
    const tested = this.#mistake === 'term of the last entry' ? log.at(-1) : log[held - 1];
    if (tested === term || this.#mistake === 'older term') leader.commit = Math.max(leader.commit, held);
    if (this.#variant.commitsWhatAllHave) leader.commit = Math.max(leader.commit, Math.min(...matches));
  }
}

/** Each invariant must hold in a normal history, and fire when the state is altered to violate it. */

import { describe, expect, it } from 'vitest';
import { DurableState } from '../../../cluster/invariants/durable-state.ts';
import type { Entry, Membership } from '../../../cluster/raft/ready.ts';
import {
  encodeBatch,
  formatEntryRecord,
  formatHardStateRecord,
  formatStartRecord,
  LOG_FORMAT,
  segmentName,
} from '../../../cluster/replica/log-format.ts';
import { SimulatedFiles } from '../../../world/simulator/disk.ts';
import { SECOND } from '../../world/simulator/stub-replica.ts';
import { command, createFakeReplicaWorld, type FakeReplica, frame, MEMBERS } from './fake-replica.ts';

/** n1 leads term 1 with three entries, all on all disks, two of them committed and applied everywhere. */
function healthy() {
  const made = createFakeReplicaWorld();
  const { a, b, c, later } = made;
  const entries = [command(1, 1), command(2, 1), command(3, 1)];
  for (const replica of [a, b, c]) {
    replica.vote = 'n1';
    replica.entries = [...entries];
    replica.store(entries);
  }
  later();
  a.role = 'leader';
  for (const replica of [a, b, c]) {
    replica.commit = 2;
    replica.applied = 2;
  }
  later();
  expect(made.seen.broken).toEqual([]);
  return { ...made, entries };
}

describe('the invariants', () => {
  it('hold in a healthy history: a second leader, truncation of what was not committed, a restart', () => {
    const { a, b, c, later, broken, world, node } = healthy();
    b.term = 2;
    b.vote = 'n2';
    b.store([]);
    later();
    b.role = 'leader';
    b.entries.push({ index: 4, term: 2, kind: 'noop' });
    a.role = 'follower';
    a.term = 2;
    later();
    a.entries = [...b.entries];
    c.entries = c.entries.slice(0, 2);
    later();
    c.term = 2;
    c.entries.push(...b.entries.slice(2));
    later();
    world.crashes.kill('n3', () => {});
    world.crashes.restart('n3', () => {});
    world.run(world.now + SECOND);
    node('n3').commit = 2;
    later();
    expect(broken()).toEqual([]);
  });

  it('election safety: two leaders of one term', () => {
    const { b, later, broken, seen } = healthy();
    b.role = 'leader';
    later();
    expect(broken()).toEqual(['election safety']);
    expect(seen.broken[0]).toMatchObject({ nodes: ['n1', 'n2'], facts: { term: 1 } });
  });

  it('message term: a leader that labels a message with an old term is not called its leader', () => {
    const { b, later, broken, seen } = healthy();
    Object.assign(b, { term: 2, vote: 'n2' });
    b.store([]);
    later();
    b.role = 'leader';
    later();
    b.host.send('n3', frame('snapshot', 1));
    expect(broken()).toEqual(['message term']);
    expect(seen.broken[0]?.summary).toBe(
      'n2 sent “snapshot” with term 1 as leader in term 2, but n1 was leader of term 1',
    );
  });

  it('election safety: a leader so short-lived that only its frames show it', () => {
    const { c, broken } = healthy();
    c.host.send('n2', frame('append', 1, { entries: [] }));
    expect(broken()).toEqual(['election safety']);
  });

  it('log matching: one index and term, two entries', () => {
    const { b, later, broken } = healthy();
    b.entries = [...b.entries.slice(0, 2)];
    later();
    b.entries.push(command(3, 1, 'other'));
    later();
    expect(broken()).toEqual(['log matching']);
  });

  it('log matching: the same entry with different predecessors', () => {
    const { a, b, later, broken } = healthy();
    a.entries.push(command(4, 1));
    a.entries.push(command(5, 3));
    later();
    b.entries.push(command(4, 2));
    b.entries.push(command(5, 3));
    later();
    expect(broken()).toContain('log matching');
  });

  it('log matching: terms that decrease along a log', () => {
    const { c, later, broken } = healthy();
    c.entries.push(command(4, 3));
    later();
    expect(broken()).toEqual([]);
    c.entries.push(command(5, 2));
    later();
    expect(broken()).toEqual(['log matching']);
  });

  it('leader append-only: a leader drops an entry', () => {
    const { a, later, broken } = healthy();
    a.entries = a.entries.slice(0, 2);
    later();
    expect(broken()).toEqual(['leader append-only']);
  });

  it('leader completeness: a new leader without a committed entry', () => {
    const { b, later, broken, seen } = healthy();
    b.entries = b.entries.slice(0, 1);
    b.commit = 1;
    b.applied = 1;
    later();
    b.term = 2;
    b.role = 'leader';
    later();
    expect(broken()).toContain('leader completeness');
    expect(seen.broken.find(({ invariant }) => invariant === 'leader completeness')?.facts).toMatchObject({
      index: 2,
      committedTerm: 1,
      term: 2,
    });
  });

  it('state-machine safety: two nodes commit different entries at an index', () => {
    const { a, b, later, broken, seen } = healthy();
    a.commit = 3;
    later();
    b.entries = [...b.entries.slice(0, 2), command(3, 2)];
    b.term = 2;
    later();
    expect(broken()).toEqual([]);
    b.commit = 3;
    later();
    expect(broken()).toEqual(['state-machine safety']);
    expect(seen.broken[0]).toMatchObject({ nodes: ['n1', 'n2'], facts: { index: 3, term: 2, otherTerm: 1 } });
  });

  it('state-machine safety: an entry is replaced although the node had committed it', () => {
    const { b, later, broken } = healthy();
    b.term = 2;
    b.entries = [...b.entries.slice(0, 1), command(2, 2)];
    later();
    expect(broken()).toContain('state-machine safety');
  });

  it('state-machine safety: applied runs ahead of committed', () => {
    const { b, later, broken } = healthy();
    b.applied = 3;
    later();
    expect(broken()).toEqual(['state-machine safety']);
  });

  it('monotonicity: term, commit, applied and match indexes decrease', () => {
    for (const [what, doctor] of [
      ['term', (replica: FakeReplica) => void replica.term--],
      ['commit index', (replica: FakeReplica) => void replica.commit--],
      ['applied index', (replica: FakeReplica) => void replica.applied--],
    ] as const) {
      const { c, later, seen } = healthy();
      c.term = 4;
      later();
      doctor(c);
      if (what === 'commit index') c.applied--;
      later();
      expect(seen.broken.find(({ invariant }) => invariant === 'monotonicity')?.summary).toContain(
        `the ${what} of n3 fell`,
      );
    }
    const { a, b, later, broken } = healthy();
    for (const match of [2, 3, 1]) {
      a.progress.set('n2', { match, next: 4 });
      b.host.send('n1', frame('read', 1));
      later();
    }
    expect(broken()).toEqual(['monotonicity']);
  });

  it("monotonicity: a leader's next index drops to entries that the follower is known to hold", () => {
    const { a, b, later, broken } = healthy();
    a.progress.set('n2', { match: 3, next: 3 });
    b.host.send('n1', frame('read', 1));
    later();
    expect(broken()).toEqual(['monotonicity']);
  });

  it('one vote per term: in the state, in frames, and across a restart', () => {
    const inState = healthy();
    inState.b.vote = 'n3';
    inState.later();
    expect(inState.broken()).toEqual(['one vote per term']);

    const inFrames = healthy();
    inFrames.c.host.send('n2', frame('vote-reply', 1, { granted: true }));
    expect(inFrames.broken()).toContain('one vote per term');

    const overRestart = healthy();
    overRestart.world.crashes.kill('n2', () => {});
    overRestart.world.crashes.restart('n2', () => {});
    overRestart.world.run(overRestart.world.now + SECOND);
    expect(overRestart.broken()).toEqual([]);
    overRestart.node('n2').host.send('n3', frame('vote', 1));
    expect(overRestart.broken()).toContain('one vote per term');

    const onlyInMemory = healthy();
    onlyInMemory.b.term = 2;
    onlyInMemory.b.vote = 'n2';
    onlyInMemory.later();
    onlyInMemory.world.crashes.kill('n2', () => {});
    onlyInMemory.b.vote = null;
    onlyInMemory.world.crashes.restart('n2', () => {});
    onlyInMemory.world.run(onlyInMemory.world.now + SECOND);
    onlyInMemory.node('n2').vote = 'n3';
    onlyInMemory.later();
    expect(onlyInMemory.broken()).toEqual([]);
  });

  it('one vote per term: a candidate may retract its self-vote once another node leads, but a leader may not', () => {
    const candidate = healthy();
    candidate.b.host.send('n3', frame('vote', 1));
    expect(candidate.broken()).toContain('one vote per term');

    const yields = createFakeReplicaWorld();
    for (const replica of [yields.b, yields.c]) {
      replica.vote = replica.id;
      replica.store([]);
    }
    yields.later();
    yields.b.host.send('n1', frame('vote', 1));
    yields.c.role = 'leader';
    yields.later();
    yields.b.host.send('n1', frame('vote-reply', 1, { granted: true }));
    expect(yields.broken()).not.toContain('one vote per term');
    yields.b.host.send('n3', frame('vote-reply', 1, { granted: true }));
    expect(yields.broken()).toContain('one vote per term');

    const leads = createFakeReplicaWorld();
    leads.c.vote = 'n3';
    leads.c.store([]);
    leads.later();
    leads.c.role = 'leader';
    leads.later();
    leads.c.host.send('n1', frame('vote-reply', 1, { granted: true }));
    expect(leads.broken()).toContain('one vote per term');
  });

  it('durable before visible: votes, requests for votes and acknowledgements that run ahead of the disk', () => {
    const early = (act: (made: ReturnType<typeof healthy>) => void) => {
      const made = healthy();
      act(made);
      return made.broken();
    };
    const expected = ['durable before visible'];
    expect(early(({ b }) => b.host.send('n3', frame('vote', 2)))).toEqual(expected);
    expect(early(({ b }) => b.host.send('n3', frame('vote-reply', 2, { granted: true })))).toEqual(expected);
    expect(early(({ b }) => b.host.send('n3', frame('vote-reply', 1, { granted: false })))).toEqual([]);
    expect(early(({ b }) => b.host.send('n3', frame('vote-reply', 2, { granted: false })))).toEqual(expected);
    expect(early(({ b }) => b.host.send('n1', frame('append-reply', 1, { accepted: true, index: 3 })))).toEqual([]);
    expect(
      early(({ b }) => {
        b.entries.push(command(4, 1));
        b.host.send('n1', frame('append-reply', 1, { accepted: true, index: 4 }));
      }),
    ).toEqual(expected);
    expect(early(({ b }) => b.host.send('n1', frame('snapshot-reply', 1, { match: 9 })))).toEqual(expected);
  });

  it('durable before visible: a commit without a majority on disk', () => {
    const { a, b, c, later, broken } = healthy();
    for (const replica of [a, b, c]) replica.entries.push(command(4, 1));
    later();
    a.commit = 4;
    later();
    expect(broken()).toEqual(['durable before visible']);
  });

  it('durable before visible: a node treats entries as durable that are not on disk', () => {
    const { a, later, broken } = healthy();
    for (const [durableIndex, expected] of [
      [3, []],
      [4, ['durable before visible']],
    ] as const) {
      a.durableIndex = durableIndex;
      a.entries.push(command(durableIndex + 1, 1));
      later();
      expect(broken()).toEqual(expected);
    }
  });

  it('durable before visible: a restart that forgets what was on disk', () => {
    for (const forget of [
      (replica: FakeReplica) => void Object.assign(replica, { term: 0, vote: null }),
      (replica: FakeReplica) => void Object.assign(replica, { vote: null }),
      (replica: FakeReplica) => void Object.assign(replica, { entries: replica.entries.slice(0, 1) }),
    ]) {
      const { world, node, broken } = healthy();
      world.crashes.kill('n2', () => {});
      forget(node('n2'));
      world.crashes.restart('n2', () => {});
      world.run(world.now + SECOND);
      expect(broken()).toContain('durable before visible');
    }
  });

  it('durable before visible: no complaint about a node whose disk was wiped on purpose', () => {
    const { world, node, broken } = healthy();
    world.crashes.kill('n2', () => {});
    world.wipe!('n2', () => {});
    Object.assign(node('n2'), { term: 1, vote: null, entries: [] });
    world.crashes.restart('n2', () => {});
    world.run(world.now + SECOND);
    expect(broken()).toEqual([]);
  });

  it('snapshot equals replay: different states at the same applied index', () => {
    const { a, b, c, later, broken } = healthy();
    const many = Array.from({ length: 8 }, (_, at) => command(at + 1, 1));
    for (const replica of [a, b, c]) {
      replica.entries = [...many];
      replica.stateHash = 8;
    }
    c.stateHash = 7;
    a.store(many.slice(3));
    for (const replica of [a, b]) replica.commit = replica.applied = 8;
    later();
    c.commit = c.applied = 8;
    later();
    expect(broken()).toContain('snapshot equals replay');
  });

  it('membership from the log: a membership other than the last one in the log', () => {
    const { a, b, later, broken } = healthy();
    const membership: Membership = { voters: ['n1', 'n2'], outgoing: MEMBERS.voters, learners: [] };
    const entry: Entry = { index: 4, term: 1, kind: 'membership', membership };
    a.entries.push(entry);
    a.membership = membership;
    a.membershipIndex = 4;
    later();
    expect(broken()).toEqual([]);
    b.entries.push(entry);
    later();
    expect(broken()).toEqual(['membership from the log']);
  });

  it('current reads: a read misses entries that were committed before it arrived', () => {
    const { a, later, broken, world } = healthy();
    const read = { kind: 'read', id: 1, command: { f: 'get', key: 'k' } } as const;
    world.request('n2', read, SECOND, () => {});
    later();
    expect(broken()).toEqual([]);
    a.commit = 3;
    later();
    world.request('n1', { kind: 'status', id: 2 }, SECOND, () => {});
    later();
    expect(broken()).toEqual([]);
    world.request('n2', read, SECOND, () => {});
    later();
    expect(broken()).toEqual(['current reads']);
  });

  it('are each reported once, with the event and the time', () => {
    const { a, b, later, seen, world } = healthy();
    b.role = 'leader';
    later();
    b.role = 'follower';
    later();
    b.role = 'leader';
    a.role = 'follower';
    later();
    expect(seen.broken).toHaveLength(1);
    expect(seen.broken[0]?.event).toBeGreaterThan(0);
    expect(seen.broken[0]?.at).toBeLessThan(world.now);
    expect(world.violations).toEqual(seen.broken);
  });
});

describe('the durable state read from the bytes on disk', () => {
  const membership = MEMBERS;
  const start = (segment: number, index: number, term: number) =>
    formatStartRecord({ format: LOG_FORMAT, node: 'n1', segment, base: { index, term, membership } });

  it('follows batches, truncation by a later entry, hard states and new segments', () => {
    const files = new SimulatedFiles();
    const durable = new DurableState();
    const write = (segment: number, records: string, whole = true) => {
      const bytes = encodeBatch(1, records);
      files.append(segmentName(segment), whole ? bytes : bytes.slice(0, -3));
      files.beginSync(segmentName(segment));
      durable.update(files, files.complete());
    };
    write(
      1,
      start(1, 0, 0) +
        formatHardStateRecord({ term: 3, vote: 'n2', commit: 0 }) +
        [1, 2, 3].map((i) => formatEntryRecord(command(i, 1))).join(''),
    );
    expect(durable).toMatchObject({ term: 3, vote: 'n2', lastIndex: 3 });
    write(
      1,
      formatEntryRecord(command(2, 3, 'ü "quoted"')) + formatHardStateRecord({ term: 4, vote: null, commit: 1 }),
    );
    expect(durable).toMatchObject({ term: 4, vote: null, lastIndex: 2, terms: [1, 3] });
    expect(durable.holds(2, 3)).toBe(true);
    expect(durable.holds(2, 1)).toBe(false);
    expect(durable.holds(3, 1)).toBe(false);
    write(1, formatEntryRecord(command(3, 3)), false);
    expect(durable.lastIndex).toBe(2);
    write(
      2,
      start(2, 2, 3) + formatHardStateRecord({ term: 5, vote: 'n1', commit: 2 }) + formatEntryRecord(command(3, 5)),
    );
    expect(durable).toMatchObject({ term: 5, vote: 'n1', baseIndex: 2, lastIndex: 3, terms: [5] });
    const again = new DurableState();
    again.reload(files);
    expect(again).toMatchObject({ term: 5, vote: 'n1', baseIndex: 2, lastIndex: 3, terms: [5] });
  });
});

/**
 * A cluster on a virtual clock that obeys every fault at once and logs the calls. A test sets its leader and its
 * answers.
 */

import type { Json } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { ActiveFault, Fault, FaultEffect, NemesisContext } from '../../nemesis/fault.ts';
import { LinkTable } from '../../nemesis/links.ts';
import { LostNodes } from '../../nemesis/lost-nodes.ts';
import { ADMIN_ABILITIES, type AdminOrder, type NodeStatus, type Operator } from '../../world/operator.ts';
import { CLEAR_LINK, type Done, type Evidence, type NodeState, type World } from '../../world/world.ts';

export const order = ['n1', 'n2', 'n3', 'n4', 'n5'];

export class ScriptedCluster {
  leader: string | null = 'n3';
  voters: readonly string[] = order;
  readonly states: Record<string, NodeState> = {};
  readonly statuses: Record<string, Partial<NodeStatus>> = {};
  /** What a call returns, by its name and node, such as "cut n1". */
  readonly evidence: Record<string, Evidence> = {};
  readonly calls: string[] = [];
  readonly orders: (AdminOrder & { node: string })[] = [];
  readonly troubledLinks = new Set<string>();
  accepts = (_order: AdminOrder, _node: string): boolean => true;
  readonly context: NemesisContext;
  #now = 0;
  readonly #timers = new Set<{ at: number; fire: () => void }>();

  constructor(worldChanges: Partial<World> = {}, operatorChanges: Partial<Operator> = {}) {
    const after = (delayNs: number, fire: () => void) => {
      const timer = { at: this.#now + delayNs, fire };
      this.#timers.add(timer);
      return () => void this.#timers.delete(timer);
    };
    const logged =
      (name: string, state?: NodeState) =>
      (node: string, ...args: unknown[]) => {
        const done = args.pop() as Done;
        const values = args.flatMap((arg) => (arg instanceof Object ? Object.values(arg) : String(arg)));
        this.calls.push([name, node, ...values].join(' '));
        if (state) this.states[node] = state;
        after(0, () => done(this.evidence[`${name} ${node}`] ?? { state: state ?? null }));
      };
    const world: World = {
      kind: 'simulator',
      nodes: order,
      clock: { now: () => this.#now, after },
      view: (id) => ({ id, state: this.states[id] ?? 'running' }),
      crashes: { kill: logged('kill', 'killed'), restart: logged('restart', 'running') },
      pauses: { pause: logged('pause', 'paused'), resume: logged('resume', 'running') },
      timerClocks: { set: logged('clock'), reset: logged('reset') },
      wallClocks: { shift: (node, ms) => void this.calls.push(`shift ${node} ${ms}`), observe: logged('observe') },
      hostDisks: { set: logged('disk'), flipBit: logged('flip') },
      fileSystems: {
        setFault: logged('trouble'),
        counts: logged('counts'),
        noteRecovery() {},
        damage: logged('damage', 'killed'),
      },
      power: { stallSyncs: logged('stall'), cut: logged('cut', 'killed') },
      wipe: logged('wipe'),
      links: {
        abilities: ['close'],
        set: (changes, done) => {
          for (const { from, to, rule } of changes)
            this.troubledLinks[rule === CLEAR_LINK ? 'delete' : 'add'](`${from}>${to}`);
          after(0, done);
        },
      },
      ...worldChanges,
    };
    const operator: Operator = {
      abilities: ADMIN_ABILITIES,
      status: (node) => ({
        role: node === this.leader ? 'leader' : 'follower',
        term: 2,
        voters: this.voters,
        firstIndex: 1,
        lastIndex: 9,
        commitIndex: 9,
        ...this.statuses[node],
      }),
      ask: (node, asked, _timeoutNs, done) => {
        this.orders.push({ ...asked, node });
        after(0, () => done({ accepted: this.accepts(asked, node), message: 'answer', leader: null }));
      },
      ...operatorChanges,
    };
    this.context = { world, operator, initialMembers: order, links: new LinkTable(world), lostNodes: new LostNodes() };
  }

  advance(ms: number): void {
    const end = this.#now + ms * MS;
    for (;;) {
      const [next] = [...this.#timers].sort((a, b) => a.at - b.at);
      if (next === undefined || next.at > end) break;
      this.#timers.delete(next);
      this.#now = next.at;
      next.fire();
    }
    this.#now = end;
  }

  /** Begins a fault and lets `ms` pass. The result is undefined if the fault is still beginning. */
  begin(fault: Pick<Fault, 'begin'>, asked: object, ms = 0, changes: Partial<NemesisContext> = {}) {
    const results: (ActiveFault | null)[] = [];
    fault.begin({ ...this.context, ...changes }, { order, ...asked } as Json, (active) => results.push(active));
    this.advance(ms);
    return results[0];
  }

  heal(active: ActiveFault | null | undefined): FaultEffect | undefined {
    const effects: FaultEffect[] = [];
    active?.heal((effect) => effects.push(effect));
    this.advance(60_000);
    return effects[0];
  }
}

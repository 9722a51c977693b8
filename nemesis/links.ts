/** Tracks each fault's rules for each link and applies their combination, so that two faults on one link add up. */

import type { Json } from '../history/json.ts';
import {
  CLEAR_LINK,
  type DirectedLink,
  type LinkCounts,
  type LinkRule,
  type NodeId,
  requireControl,
  type World,
} from '../world/world.ts';

export type LinkChange = DirectedLink & { readonly rule: Partial<LinkRule> };

export class LinkTable {
  readonly #world: World;
  /** The rules of each active fault, by ID. */
  readonly #contributions = new Map<number, readonly LinkChange[]>();
  #nextId = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** Adds one fault's rules and returns an ID for `remove`. */
  add(changes: readonly LinkChange[], done: () => void): number {
    const id = this.#nextId++;
    this.#contributions.set(id, changes);
    this.#apply(changes, done);
    return id;
  }

  remove(id: number, done: () => void): void {
    const changes = this.#contributions.get(id) ?? [];
    this.#contributions.delete(id);
    this.#apply(changes, done);
  }

  /** Changes one fault's rule for one of its links. */
  #replace(id: number, change: LinkChange, done: () => void): void {
    const others = (this.#contributions.get(id) ?? []).filter((link) => linkName(link) !== linkName(change));
    this.#contributions.set(id, [...others, change]);
    this.#apply([change], done);
  }

  /** Message counters, summed over the given links. */
  counts(links: readonly DirectedLink[], done: (sum: LinkSums) => void): void {
    const wanted = new Set(links.map(linkName));
    const { counts } = requireControl(this.#world, 'links');
    if (counts === undefined) done(sumCounts([]));
    else counts((all) => done(sumCounts(all.filter((link) => wanted.has(linkName(link))))));
  }

  /**
   * Adds one rule to all of `links`. `removeRule` removes it again, and reports the traffic on those links in between.
   */
  impose(
    links: readonly DirectedLink[],
    rule: Partial<LinkRule>,
    done: (removeRule: RemoveRule, changeRule: ChangeRule) => void,
  ): void {
    const changes = links.map((link) => ({ ...link, rule }));
    this.counts(links, (before) => {
      const removeRule: RemoveRule = (onRemoved) =>
        this.counts(links, (after) => this.remove(id, () => onRemoved(subtractCounts(after, before))));
      const id = this.add(changes, () => done(removeRule, (change, then) => this.#replace(id, change, then)));
    });
  }

  #apply(changed: readonly DirectedLink[], done: () => void): void {
    if (changed.length === 0) {
      this.#world.clock.after(0, done);
      return;
    }
    const rules = changed.map(({ from, to }) => ({ from, to, rule: this.#ruleOf(from, to) }));
    requireControl(this.#world, 'links').set(rules, done);
  }

  #ruleOf(from: NodeId, to: NodeId): LinkRule {
    let rule = CLEAR_LINK;
    for (const changes of this.#contributions.values())
      for (const change of changes)
        if (change.from === from && change.to === to) rule = combineRules(rule, change.rule);
    return rule;
  }
}

export type ChangeRule = (change: LinkChange, done: () => void) => void;
type RemoveRule = (onRemoved: (traffic: LinkSums) => void) => void;

export type LinkSums = Omit<LinkCounts, keyof DirectedLink>;

/** Subtracts one reading of the link counters from a later one. */
export function subtractCounts(after: LinkSums, before: LinkSums): LinkSums {
  return mapCounters([after], (counter) => (after[counter] ?? 0) - (before[counter] ?? 0));
}

/** A fault that the nodes went around has not taken effect, whatever it did to their other traffic. */
export function discountIfBypassed({ bypassed = 0 }: LinkSums, effect: LinkFaultEffect): LinkFaultEffect {
  if (bypassed === 0) return effect;
  return { evidence: { ...effect.evidence, noEffect: "the nodes bypassed Ordeal's proxies" }, tookEffect: false };
}

interface LinkFaultEffect {
  readonly evidence: { readonly [name: string]: Json };
  readonly tookEffect: boolean;
}

function linkName(link: DirectedLink): string {
  return `${link.from}>${link.to}`;
}

function sumCounts(counts: readonly LinkCounts[]): LinkSums {
  return mapCounters(counts, (counter) => counts.reduce((sum, link) => sum + (link[counter] ?? 0), 0));
}

function mapCounters(inputs: readonly LinkSums[], compute: (counter: keyof LinkSums) => number): LinkSums {
  return {
    sent: compute('sent'),
    delivered: compute('delivered'),
    dropped: compute('dropped'),
    delayed: compute('delayed'),
    duplicated: compute('duplicated'),
    reordered: compute('reordered'),
    ...(inputs.some(({ lost }) => lost !== undefined) && { lost: compute('lost') }),
    ...(inputs.some(({ bypassed }) => bypassed !== undefined) && { bypassed: compute('bypassed') }),
  };
}

/** Delays add up, and the later rule paces a backlog. Every other setting takes the worse of the two values. */
function combineRules(a: LinkRule, b: Partial<LinkRule>): LinkRule {
  return {
    ...a,
    ...b,
    drop: a.drop || (b.drop ?? false),
    cut: a.cut || (b.cut ?? false),
    lossPpm: Math.max(a.lossPpm, b.lossPpm ?? 0),
    duplicatePpm: Math.max(a.duplicatePpm, b.duplicatePpm ?? 0),
    reorderPpm: Math.max(a.reorderPpm, b.reorderPpm ?? 0),
    delayNs: a.delayNs + (b.delayNs ?? 0),
    jitterNs: a.jitterNs + (b.jitterNs ?? 0),
    bytesPerSecond: lowerLimit(a.bytesPerSecond, b.bytesPerSecond ?? 0),
  };
}

/** 0 means no limit. */
function lowerLimit(a: number, b: number): number {
  if (a === 0 || b === 0) return a + b;
  return Math.min(a, b);
}

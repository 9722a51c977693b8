/** Keeps the finds of `ordeal hunt`: it shows the keeper's progress, and shrinks each group's example at the end. */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { FindKeeper, type KeeperOptions } from '../../series/finds/keeper.ts';
import { canBeKept, type KeptFind, shrinkFind, specOf, storeFind } from '../../series/finds/kept-find.ts';
import { slowPlanOf } from '../../series/hunt/hunt.ts';
import { type HuntParts, huntPartOf } from '../../series/hunt/worlds.ts';
import { compareCountedFirst, formatTrialName, isCounted } from '../../series/purposes.ts';
import type { TrialSummary } from '../../series/summary.ts';
import { printStderr } from '../output/print.ts';
import { createStatusLine, describeRerun } from '../output/progress.ts';
import type { HuntResult } from './output.ts';
import type { HuntCommandContext } from './progress.ts';

const SHRINK_BUDGET_MS = { quick: 30_000, slow: 60_000 };
/** `--bug all` gets less time per failure, because it has about fifty to shrink. */
const SHRINK_BUDGET_ALL_MS = 10_000;
const SHRUNK_MAX = 5;

export class CommandFinds {
  readonly keeper: FindKeeper;
  readonly #context: HuntCommandContext;
  readonly #options: KeeperOptions;
  readonly #line: ReturnType<typeof createStatusLine>;

  constructor(parts: HuntParts, store: ResultsDatabase, context: HuntCommandContext) {
    this.#context = context;
    this.#line = createStatusLine(process.stderr, context.flags);
    this.#options = {
      ...context,
      cutoff: AbortSignal.any([context.signal, context.cutoff]),
      parts,
      store,
      isResumed: () => context.senders.some((sender) => sender.isResumed),
      onRecording: (find, event) =>
        this.#showActivity(find, 'began' in event ? 'running it again to record it' : describeRerun(event)),
      onExperimenting: (find) => this.#showActivity(find, 'trying which faults it needs'),
      onGrouped: async () => this.#line.clear(),
    };
    this.keeper = new FindKeeper(this.#options);
  }

  /** Without a violation, this stores one trial that was broken or undecided. */
  async finish(): Promise<Pick<HuntResult, 'groups' | 'kept'> & { readonly errors: readonly Error[] }> {
    const { keeper } = this;
    const errors: Error[] = [];
    const noteError = (error: Error): void => void errors.push(error);
    await keeper.catchUp().catch(noteError);
    const kept = keeper.kept.toSorted((a, b) => compareCountedFirst(a.find, b.find));
    const { finds, brokenOrUnknown } = this.#context.tally;
    const problem = brokenOrUnknown.toSorted(compareCountedFirst).find(canBeKept);
    if (finds.size === 0 && problem) await storeFind(problem, this.#options).then((one) => kept.push(one), noteError);
    for (const example of this.#listShrinkable(kept))
      await this.#shrink(example).then((shrunk) => kept.splice(kept.indexOf(example), 1, shrunk), noteError);
    this.#line.clear();
    return { groups: keeper.groups, kept, errors: [...keeper.errors, ...errors] };
  }

  #listShrinkable(kept: readonly KeptFind[]): KeptFind[] {
    if (!this.#context.flags.shrink) return [];
    const examples = kept.filter((one) => this.keeper.groups.some(({ example }) => example === one));
    const ofSeeds = examples.filter(({ find }) => isCounted(find));
    return (ofSeeds.length > 0 ? ofSeeds : examples).slice(0, this.#huntsAllBugs ? 1 : SHRUNK_MAX);
  }

  async #shrink(kept: KeptFind): Promise<KeptFind> {
    const { find } = kept;
    const { parts, signal } = this.#options;
    if (signal.aborted) return kept;
    const isSlow = this.#isSlow(find);
    const shrinkMs = this.#huntsAllBugs
      ? SHRINK_BUDGET_ALL_MS
      : isSlow
        ? SHRINK_BUDGET_MS.slow
        : SHRINK_BUDGET_MS.quick;
    const notice = `${formatTrialName(find)} failed; shrinking for up to ${shrinkMs / 1000} s (Ctrl-C keeps what was found)`;
    this.#line.clear();
    if (isSlow && !this.#context.flags.quiet) printStderr(`${notice}\n`);
    this.#line.show(() => 'shrinking');
    const onProgress = (text: string): void => this.#line.show(() => `shrinking: ${text}`);
    const { definitions } = parts.main.target;
    return shrinkFind(kept, specOf(find, parts), { ...this.#options, definitions, shrinkMs, onProgress });
  }

  #showActivity(find: TrialSummary, activity: string | null): void {
    if (activity === null) return;
    const text = `${formatTrialName(find)} failed; ${activity}`;
    // A log gets each step only if steps take seconds.
    this.#line.show(() => text, this.#isSlow(find) ? text : undefined);
  }

  get #huntsAllBugs(): boolean {
    return this.#context.flags.bug?.join() === 'all';
  }

  #isSlow(find: TrialSummary): boolean {
    return slowPlanOf(huntPartOf(this.#options.parts, find)) !== null;
  }
}

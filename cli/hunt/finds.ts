/** Keeps the finds of `ordeal hunt`: it shows the keeper's progress, and shrinks each group's example at the end. */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { describeTrialVerdict } from '../../reports/trial/sentence/verdict.ts';
import { describeStoredResult } from '../../series/describe-failure.ts';
import { createCommandSource } from '../../series/failure/source.ts';
import { isSlow } from '../../series/hunt/hunt.ts';
import type { HuntParts } from '../../series/hunt/worlds.ts';
import { huntPartOf } from '../../series/hunt/worlds.ts';
import type { Find } from '../../series/investigation/find.ts';
import { investigate, OVERTIME_MS } from '../../series/investigation/investigate.ts';
import type { KeeperOptions } from '../../series/investigation/keeper.ts';
import { FindKeeper, listUndecidedCrashes } from '../../series/investigation/keeper.ts';
import { canBeRecorded } from '../../series/investigation/stages/record.ts';
import { compareCountedFirst, formatTrialName, isCounted } from '../../series/purposes.ts';
import type { TrialSummary } from '../../series/summary.ts';
import { loadTrialData } from '../../trial/trial-report.ts';
import { printStderr } from '../output/print.ts';
import { createStatusLine } from '../output/progress.ts';
import type { DescribedFind, HuntResult } from './output.ts';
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
  #current: TrialSummary | undefined;

  constructor(parts: HuntParts, store: ResultsDatabase, context: HuntCommandContext) {
    const { flags, tally } = context;
    this.#context = context;
    this.#line = createStatusLine(process.stderr, flags);
    this.#options = {
      ...context,
      parts,
      store,
      source: createCommandSource(store.directory, flags.config, parts.main.target),
      endsAt: performance.now() - tally.effort.wallMs + (flags.budget ?? Infinity) + OVERTIME_MS,
      world: parts.onProcesses === undefined ? parts.main.world : undefined,
      onBegan: (run) => {
        this.#current = run;
      },
      onProgress: (stage, text) => this.#showActivity(stage, text),
      onGrouped: async () => this.#line.clear(),
    };
    this.keeper = new FindKeeper(this.#options);
  }

  /** Without a violation, this stores one trial that was broken or undecided. Crashes are kept in any case. */
  async finish(): Promise<Pick<HuntResult, 'groups' | 'kept' | 'unrecorded'> & { readonly errors: readonly Error[] }> {
    const { keeper } = this;
    const errors: Error[] = [];
    await keeper.catchUp().catch((error: Error) => errors.push(error));
    const finds = keeper.kept.toSorted((a, b) => compareCountedFirst(a.run as TrialSummary, b.run as TrialSummary));
    const shrinkable = this.#listShrinkable(finds);
    const { tally } = this.#context;
    const problem =
      tally.finds.size === 0 ? tally.brokenOrUnknown.toSorted(compareCountedFirst).find(canBeRecorded) : undefined;
    for (const run of new Set([problem ?? [], listUndecidedCrashes(tally)].flat())) {
      const find = await keeper.keepProblem(run);
      finds.push(find);
      errors.push(...find.errors);
    }
    for (const [index, example] of shrinkable.entries()) {
      const shrunk = await this.#shrink(example, shrinkable.length - index);
      finds[finds.indexOf(example)] = shrunk;
      errors.push(...shrunk.errors);
    }
    this.#line.clear();
    return {
      groups: keeper.groups,
      kept: finds.flatMap((find) => this.#describe(find)),
      unrecorded: finds.filter(({ trial }) => trial === null),
      errors: [...keeper.errors, ...errors],
    };
  }

  #describe(find: Find): DescribedFind[] {
    const { run, trial } = find;
    if (run === undefined || trial === null) return [];
    const data = loadTrialData(this.#options.store, trial.id);
    const sentences = { shortSentence: describeStoredResult(data), bareSentence: describeStoredResult(data, true) };
    return [{ ...find, ...sentences, run, trial, sentence: describeTrialVerdict(data) }];
  }

  #listShrinkable(finds: readonly Find[]): Find[] {
    if (!this.#context.flags.shrink) return [];
    const examples = finds.filter((one) => this.keeper.groups.some(({ example }) => example === one));
    const ofSeeds = examples.filter(({ run }) => run && isCounted(run));
    return (ofSeeds.length > 0 ? ofSeeds : examples).slice(0, this.#huntsAllBugs ? 1 : SHRUNK_MAX);
  }

  /** The time that is left is shared by `sharers` failures. */
  async #shrink(find: Find, sharers: number): Promise<Find> {
    const run = find.run as TrialSummary;
    const { signal, endsAt } = this.#options;
    const isSlow = this.#isSlow(run);
    const usualMs = this.#huntsAllBugs ? SHRINK_BUDGET_ALL_MS : isSlow ? SHRINK_BUDGET_MS.slow : SHRINK_BUDGET_MS.quick;
    const ms = Math.min(usualMs, (endsAt - performance.now()) / sharers);
    if (signal.aborted || ms <= 0) return find;
    const notice = `${formatTrialName(run)} failed; shrinking for up to ${Math.ceil(ms / 1000)} s (Ctrl-C keeps what was found)`;
    this.#line.clear();
    if (isSlow && !this.#context.flags.quiet) printStderr(`${notice}\n`);
    this.#line.show(() => 'shrinking');
    return investigate(find, ['shrink'], { ...this.#options, shrinkMs: usualMs, endsAt: performance.now() + ms });
  }

  #showActivity(stage: string, activity: string): void {
    const run = this.#current as TrialSummary;
    if (stage === 'shrink') this.#line.show(() => `shrinking: ${activity}`);
    else {
      const text = `${formatTrialName(run)} failed; ${activity}`;
      // A log gets each step only if steps take seconds.
      this.#line.show(() => text, this.#isSlow(run) ? text : undefined);
    }
  }

  get #huntsAllBugs(): boolean {
    return this.#context.flags.bug?.join() === 'all';
  }

  #isSlow(run: TrialSummary): boolean {
    return isSlow(huntPartOf(this.#options.parts, run));
  }
}

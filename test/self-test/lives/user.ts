/** Takes the steps of a life as a user would: by editing files, running commands and reading their output. */

import { join } from 'node:path';
import { EXIT } from '../run-case.ts';
import { isCorrect, type StoreSettings } from './code.ts';
import { hasServer, type Step, type StepOf } from './life.ts';
import { hasDone, type Model } from './model.ts';
import { describePlan, type NightlyResult, runNightly, SLOW_TRY_MS, TRIAL } from './nightly.ts';
import { BUILD_COMMAND, CommandError, type CommandRun, Project, parseOutput } from './project.ts';
import type { Answer, Claim, Observation } from './properties.ts';
import { buildFirstTrial } from './server/first-trial.ts';

/** A flaw in half of the seeds escapes this many tries once in a million times. */
const TRIES = '21';
/** The server's flaw shows at nearly every crash at its site. */
const SERVER_TRIES = '2';
const REGRESSION = 'flaw';
const BUNDLE = 'flaw.ordeal';

/** The first trial happened not to show the flaw. That ends the life, and breaks no property. */
export class FlawNotFound extends Error {}

export class User {
  readonly #model: Model;
  readonly #project: Project;
  /** A second copy of the code, whose trials leave the project's results and built file alone. */
  readonly #control: Project;
  readonly #trials = new Map<'original' | 'shrunk', string>();
  #foundSeedTag = 0;
  /** The ids that the first nightly run gave the flaw, if that found it. */
  #failureIds: readonly string[] = [];

  constructor(ordeal: string, folder: string, model: Model) {
    this.#model = model;
    this.#project = new Project(ordeal, join(folder, 'project'), model.life);
    this.#control = new Project(ordeal, join(folder, 'control'), { ...model.life, build: 'by hand' });
  }

  /** The model must have taken the step already. Returns null unless the step is a question. */
  async take(step: Step): Promise<Observation | null> {
    this.#project.checkOut(this.#settings);
    const answer = await this.#perform(step);
    if (answer === null) return null;
    const { code } = this.#model;
    const isDoubtful = answer.claims.some(({ isGone }) => isGone) && !isCorrect(code) && code.obstacle === null;
    return { ...this.#model, ...answer, step, stillFailing: isDoubtful ? await this.#listFailingTrials() : [] };
  }

  get #settings(): StoreSettings {
    return { ...this.#model.life, ...this.#model.code, foundSeedTag: this.#foundSeedTag };
  }

  get #tries(): string {
    return hasServer(this.#model.life) ? SERVER_TRIES : TRIES;
  }

  get #trial(): string {
    return this.#trials.get('shrunk') ?? this.#trials.get('original') ?? 'latest';
  }

  async #perform(step: Step): Promise<Answer | null> {
    switch (step.do) {
      case 'find':
        await this.#find(step);
        return null;
      case 'shrink': {
        const run = await this.#project.run('shrink', this.#trial, '--json', '--quiet');
        this.#trials.set('shrunk', parseOutput<{ trial: string }>(run).trial);
        return null;
      }
      case 'keep':
        await this.#keep(step);
        return null;
      case 'repro':
        if (step.from === 'store') return this.#ask('repro', ['repro', this.#trial]);
        await this.#project.runOrThrow('export', this.#trial, '--bundle', BUNDLE);
        return this.#ask('repro', ['repro', BUNDLE, '--store', `ordeal-data-${this.#model.past.length}`]);
      case 'bisect': {
        const buildFlag = this.#model.life.build === 'flag' ? ['--build', BUILD_COMMAND] : [];
        return this.#ask('bisect', ['repro', this.#trial, '--bisect', '--tries', this.#tries, ...buildFlag]);
      }
      case 'corpus':
        return this.#ask('corpus', ['corpus', 'run']);
      case 'nightly':
        return this.#askNightly(step);
      default:
        return null;
    }
  }

  async #find({ by }: StepOf<'find'>): Promise<void> {
    this.#project.build();
    if (hasServer(this.#model.life)) return this.#findInServer(by);
    const { run, trial } = await (by === 'run' ? this.#findByRun() : this.#findByNightly());
    if (run.exitCode === EXIT.pass || run.exitCode === EXIT.vacuous) throw new FlawNotFound();
    const [started] = run.journal;
    if (run.exitCode !== EXIT.violation || !trial || !started) throw new CommandError(run);
    this.#trials.set('original', trial);
    // The tag is part of the source, which must stay as it is for a rare flaw.
    if (!this.#model.life.isRare) this.#foundSeedTag = started.seedTag;
  }

  async #findInServer(by: StepOf<'find'>['by']): Promise<void> {
    this.#project.writeJson('spec.json', buildFirstTrial(this.#model.life));
    const hunt = ['hunt', '--world=simulator', '--faults=kill,power', '--seeds=10', '--threads=1', '--no-shrink'];
    const run = await this.#project.run(
      ...(by === 'hunt' ? hunt : ['run', '--spec=spec.json']),
      `--seed=${this.#model.life.seed}`,
      ...(this.#model.life.needsOwnHost ? ['--network=namespaces'] : []),
    );
    if (run.exitCode === EXIT.pass || run.exitCode === EXIT.vacuous) throw new FlawNotFound();
    const [, trial] = /ordeal (?:repro|shrink) (\S+)/.exec(run.out) ?? [];
    if (run.exitCode !== EXIT.violation || !trial) throw new CommandError(run);
    this.#trials.set('original', trial);
  }

  async #findByRun() {
    const flags = Object.entries({ ...TRIAL, faults: 'none', seed: this.#model.life.seed });
    const run = await this.#project.run('run', '--json', ...flags.map(([name, value]) => `--${name}=${value}`));
    return { run, trial: parseOutput<{ trial: string }>(run).trial };
  }

  async #findByNightly() {
    const options = { do: 'nightly', matrices: ['plain'], hunts: false, remembers: true, expectedIds: [] } as const;
    const { run, result } = await runNightly(this.#project, this.#model, options);
    this.#failureIds = result?.failures.map(({ id }) => id) ?? [];
    return { run, trial: result?.night.items[0]?.trial };
  }

  async #keep({ isSlow }: StepOf<'keep'>): Promise<void> {
    await this.#project.runOrThrow('corpus', 'add', this.#trial, '--name', REGRESSION, '--tries', this.#tries);
    // As if a slow machine had measured it. A short budget would split it too, but would depend on the load.
    const file = `test/corpus/${REGRESSION}.json`;
    if (isSlow) this.#project.writeJson(file, { ...this.#project.readJson<object>(file), runMs: SLOW_TRY_MS });
  }

  async #ask(by: Claim['by'], args: readonly string[]): Promise<Answer> {
    if (!args.includes('--build')) this.#project.build();
    const run = await this.#project.run(...args);
    return { run, claims: [{ by, isGone: run.exitCode === EXIT.pass }] };
  }

  async #askNightly(step: StepOf<'nightly'>): Promise<Answer> {
    const model = this.#model;
    const options = { ...step, expectedIds: hasDone(model, 'expect') ? this.#failureIds : [] };
    this.#project.build();
    const plans: string[] = [];
    if (step.matrices.length > 1 && model.code.obstacle === null)
      for (const matrices of [step.matrices, step.matrices.toReversed()])
        plans.push(await describePlan(this.#project, model, { ...options, matrices, hunts: true }));
    const { run, result } = await runNightly(this.#project, model, options);
    if (result === null && model.code.obstacle === null) throw new CommandError(run);
    if (result === null) return { run, claims: [] };
    const bundled = result.night.items.flatMap(({ fingerprint, bundle, report, again }) =>
      fingerprint &&
      again &&
      [bundle, report].every((file) => this.#project.has(`nightly-${model.past.length}/${file}`))
        ? fingerprint.id
        : [],
    );
    return { run, plans, bundled, nightly: result, claims: this.#readClaims(step, run, result) };
  }

  #readClaims({ matrices }: StepOf<'nightly'>, run: CommandRun, { gone, untested, night }: NightlyResult): Claim[] {
    const claims: Claim[] = [];
    const hasFlaw = (list: typeof gone) => list.some(({ fingerprint }) => this.#failureIds.includes(fingerprint.id));
    // The list also holds the failures that earlier runs have closed, which this one did not replay.
    if (hasFlaw(gone.filter(({ replay }) => replay !== undefined))) claims.push({ by: 'replay', isGone: true });
    // A failure rightly stays open if its matrix has left the configuration.
    if (hasFlaw(untested) && matrices.includes('plain')) claims.push({ by: 'replay', isGone: false });
    if (hasDone(this.#model, 'keep')) {
      // A run that passes without its regression has passed that too.
      const item = night.items.find(({ kind }) => kind === 'corpus');
      claims.push({ by: 'nightly regression', isGone: item ? item.outcome === 'pass' : run.exitCode === EXIT.pass });
    }
    return claims;
  }

  async #listFailingTrials(): Promise<Observation['stillFailing']> {
    this.#control.checkOut(this.#settings);
    this.#control.build();
    const failing: ('original' | 'shrunk')[] = [];
    for (const [name, trial] of this.#trials) {
      const { spec } = parseOutput<{ spec: object }>(await this.#project.run('show', trial, '--json'));
      this.#control.writeJson(`${name}.json`, spec);
      const run = await this.#control.run('run', '--spec', `${name}.json`, '--json');
      if (parseOutput<{ outcome: string }>(run).outcome === 'violation') failing.push(name);
    }
    return failing;
  }
}

/** Draws what happens to a project, day by day, and compares each nightly run with the model. */

import { cpSync, existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { DATABASE_FILE, openResultsDatabase } from '../../../../history/store/results-database.ts';
import { below, draws } from '../../../../runtime/draw.ts';
import { FailureList, formatUtcDate } from '../../../../series/failure/list.ts';
import { readNightlyRun } from '../../../../series/night-result.ts';
import { type Ending, type Invocation, runCommand } from './machine.ts';
import { Model } from './model.ts';
import { Project, type Settings } from './project.ts';
import { BUGS, type Bug } from './store.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;
/** A short trial may test too little by chance. */
const EXIT_VACUOUS = 3;
const STORE = 'results';
const OUT = 'out';
const WORKLOADS = ['register', 'list-append'];
/** With time for all replays, a further night is needed only after one that was vacuous by chance. */
const CLOSING_NIGHTS_MAX = 4;

export class Weeks {
  readonly #project: Project;
  readonly #below: (count: number) => number;
  /** The message of a failed assertion. */
  readonly #log: string[] = [];
  readonly #bugOfTrial = new Map<string, Bug>();
  #model = new Model();
  #now = Date.UTC(2030, 0, 1);
  #hasEarlierNight = false;
  #lastOutput = '';

  constructor(seed: number, folder: string) {
    const draw = draws(seed, 'weeks');
    let count = 0;
    this.#below = (limit) => below(draw(count++), limit);
    const fixed = { name: 'store', file: 'store.mjs', notes: '', budgetS: 40 };
    this.#project = new Project(folder, { ...fixed, ...this.#drawConfiguration(), bugs: {}, expected: [] });
  }

  async live(days: number): Promise<void> {
    for (let day = 0; day < days; day++) {
      if (this.#present.length === 0 && this.#oneIn(2)) await this.#addBug();
      for (let steps = this.#below(4); steps > 0; steps--) await this.#pick(this.#steps)();
      await this.#runNight(this.#oneIn(3));
    }
  }

  async fixAllAndClose(): Promise<void> {
    this.#commit('fix all', { bugs: {}, expected: [], notes: 'all fixed', hunts: false, budgetS: 3600 });
    for (let night = 0; night < CLOSING_NIGHTS_MAX; night++) if ((await this.#runNight(false)) === 0) break;
    const open = this.#listFailures().filter(({ owners, closed }) => owners.length > 0 && closed === undefined);
    expect({ open: open.map(({ id }) => id), mayBeRed: this.#model.mayBeRed }, this.#story).toEqual({
      open: [],
      mayBeRed: false,
    });
  }

  /** None of these fixes a bug. */
  readonly #changes: readonly (() => unknown)[] = [
    () => this.#commit('unrelated commit', { notes: `${this.#now}` }),
    () => this.#commit('rename', { name: `store-${this.#below(100)}` }),
    () => this.#commit('move', { file: `store-${this.#below(100)}.mjs` }),
    () => this.#commit('configure', this.#drawConfiguration()),
    () => this.#commit('configure', this.#drawConfiguration()),
  ];

  readonly #steps: readonly (() => unknown)[] = [
    ...this.#changes,
    () => this.#addBug(),
    () => this.#fixBug(),
    () => this.#fixBug(),
    () => this.#commit('revert', this.#pick(this.#project.commits.slice(-4))),
    () => this.#expectBug(),
    () => this.#expectBug(),
    () => this.#deleteTrials(),
    () => this.#search(),
    () => this.#search(),
    () => this.#failByHand(),
    () => this.#oneIn(3) && this.#loseResults(),
  ];

  #drawConfiguration() {
    return {
      cache: this.#oneIn(2),
      workloads: this.#oneIn(3) ? WORKLOADS : [this.#pick(WORKLOADS)],
      faults: [this.#oneIn(2) ? ['kill'] : []],
      hunts: this.#oneIn(4),
      hasCanary: this.#oneIn(4),
    };
  }

  /** The configuration then tests for every bug, and a user may search before the night does. */
  async #addBug(): Promise<void> {
    const bug = this.#pick(BUGS);
    const bugs = { [bug]: { isRare: this.#oneIn(2) }, ...this.#project.settings.bugs };
    this.#commit('add a bug', { bugs, cache: true, workloads: WORKLOADS, faults: [['kill']] });
    if (this.#oneIn(2)) await this.#search(bug.includes('append') ? 'list-append' : 'register');
  }

  #fixBug(): void {
    const { [this.#pick([...this.#present, this.#pick(BUGS)])]: _, ...bugs } = this.#project.settings.bugs;
    this.#commit('fix', { bugs });
  }

  /** Expects the ids under which the list has one of the bugs, for up to three nights. */
  #expectBug(): void {
    const failures = this.#listFailures().flatMap(({ id, trial }) => {
      const bug = this.#bugOfTrial.get(trial ?? '');
      return bug === undefined ? [] : { bug, failure: id };
    });
    if (failures.length === 0) return;
    const { bug } = this.#pick(failures);
    const until = formatUtcDate(this.#now + this.#below(4) * DAY_MS);
    const added = [...new Set(failures.flatMap((one) => (one.bug === bug ? one.failure : [])))].map((failure) => ({
      bug,
      failure,
      until,
    }));
    const kept = this.#project.settings.expected.filter((one) => !added.some(({ failure }) => failure === one.failure));
    this.#commit('expect', { expected: [...kept, ...added] });
  }

  async #deleteTrials(): Promise<void> {
    if (this.#hasDatabase) await this.#run('prune --older-than 0d --last-examples');
  }

  async #search(workload = this.#pick(WORKLOADS)): Promise<void> {
    const fields = `--workload ${workload} --faults ${this.#oneIn(3) ? 'none' : 'kill'}`;
    const command = this.#oneIn(2) ? 'run --clients 8 --rate 120' : 'hunt --seeds 3 --keep-going --no-large-values';
    const line = `${command} ${fields} --world simulator --time 1s --seed ${1 + this.#below(1000)}`;
    this.#model.see(await this.#run(line, this.#drawKill(this.#oneIn(2))), this.#project.version);
    if (this.#oneIn(2)) await this.#pick(this.#changes)();
  }

  async #failByHand(): Promise<void> {
    const command = this.#pick([
      'run --set unsafe=true --workload register --clients 8 --rate 120',
      'hunt --set unsafe=true --workload register --seeds 1 --no-shrink --no-large-values',
      'run --system raft --bug follower-read --clients 6 --rate 300',
    ]);
    const line = `${command} --faults none --world simulator --time 1s --seed 1`;
    const { code, output } = await this.#run(line, this.#drawKill(this.#oneIn(3)));
    expect(code ?? 1, output).toBe(1);
  }

  /** The user starts afresh only after a night has refused to run. */
  async #loseResults(): Promise<void> {
    if (!this.#hasEarlierNight) return;
    this.#log.push('lose the results folder');
    rmSync(join(this.#project.folder, STORE), { recursive: true });
    this.#model = new Model();
    if (this.#oneIn(2)) await this.#search();
    await expect(this.#run(`nightly --out ${OUT} --require-earlier`)).rejects.toThrow('records no earlier nightly run');
    this.#hasEarlierNight = false;
  }

  async #runNight(isKilled: boolean): Promise<number | null> {
    this.#now = (Math.floor(this.#now / DAY_MS) + 1) * DAY_MS;
    const today = formatUtcDate(this.#now);
    const { version, settings } = this.#project;
    const flags = `--out ${OUT}${this.#hasEarlierNight ? ' --require-earlier' : ''}`;
    this.#model.beginNight(this.#present);
    const ending = await (this.#oneIn(4)
      ? this.#runShards(flags, isKilled)
      : this.#run(`nightly ${flags}`, this.#drawKill(isKilled)));
    this.#model.see(ending, version);
    const { code, output } = ending;
    this.#hasEarlierNight ||= code !== null;
    this.#lastOutput = output;
    if (code === 0) {
      const expected = settings.expected.filter(({ until }) => until >= today).map(({ bug }) => bug);
      const unexpected = this.#model.listKnown(this.#present, version).filter((bug) => !expected.includes(bug));
      expect(unexpected, `a night was green with a known bug:\n${this.#story}`).toEqual([]);
      this.#model.endGreenNight(expected);
    } else if (code !== null && code !== EXIT_VACUOUS && !isKilled)
      expect(this.#model.mayBeRed, `a night failed without a bug:\n${this.#story}`).toBe(true);
    return code;
  }

  /** Each shard gets a copy of the results folder, and only the merge writes to the folder itself. */
  async #runShards(flags: string, isKilled: boolean): Promise<Pick<Ending, 'code' | 'output' | 'found' | 'shown'>> {
    const { folder, settings } = this.#project;
    const victim = isKilled ? this.#pick([1, 2, 'merge']) : null;
    const shards: Ending[] = [];
    for (const index of [1, 2]) {
      const [store, out] = [`${STORE}-${index}`, `${OUT}-${index}`];
      for (const name of [store, out]) rmSync(join(folder, name), { recursive: true, force: true });
      if (this.#hasDatabase) cpSync(join(folder, STORE), join(folder, store), { recursive: true });
      const line = `nightly --shard ${index}/2 --budget ${2 * settings.budgetS}s --out ${out}`;
      shards.push(await this.#run(line, { store, out, ...this.#drawKill(victim === index) }));
    }
    const kill = victim === 'merge' ? { afterWrites: 1 + this.#below(8), isAfterFind: false } : undefined;
    const merge = await this.#run(`merge ${OUT}-1 ${OUT}-2 --shards 2 ${flags}`, { kill });
    const run = merge.code === null ? null : readNightlyRun(join(folder, OUT));
    const items = typeof run === 'string' ? [] : (run?.items ?? []);
    const reported = items.flatMap(({ outcome, trial }) =>
      outcome === 'violation' ? (this.#bugOfTrial.get(trial ?? '') ?? []) : [],
    );
    const finished = merge.code === null ? [] : shards.filter(({ code }) => code !== null);
    return {
      ...merge,
      found: new Set([...merge.found, ...reported, ...finished.flatMap(({ found }) => [...found])]),
      shown: new Set(shards.flatMap(({ shown }) => [...shown])),
    };
  }

  /** The writes just after a find are drawn most often. */
  #drawKill(isKilled: boolean): Pick<Invocation, 'kill'> {
    if (!isKilled) return {};
    const writesMax = this.#pick([2, 10, 40]);
    return { kill: { afterWrites: 1 + this.#below(writesMax), isAfterFind: writesMax < 40 } };
  }

  async #run(line: string, given: Partial<Invocation> = {}): Promise<Ending> {
    const { folder, settings } = this.#project;
    const { store = STORE } = given;
    const args = [...line.split(' '), '--store', store];
    this.#now += 20 * MINUTE_MS;
    const ending = await runCommand({
      args,
      folder,
      out: OUT,
      at: this.#now,
      bugs: settings.bugs,
      ...given,
      store,
    }).catch((cause: Error) => {
      throw new Error(`${this.#log.join('\n')}\n${line}: ${cause.message}`, { cause });
    });
    for (const [id, bug] of ending.trials) this.#bugOfTrial.set(id, bug);
    const result = ending.code === null ? `killed ${JSON.stringify(given.kill)}` : `exit ${ending.code}`;
    this.#log.push(`${formatUtcDate(this.#now)} ${line}: ${result}, found [${[...ending.found]}]`);
    return ending;
  }

  #commit(what: string, change: Partial<Settings>): void {
    this.#log.push(`${what} ${JSON.stringify(change)}`);
    this.#project.commit(change);
  }

  #listFailures() {
    if (!this.#hasDatabase) return [];
    using database = openResultsDatabase(join(this.#project.folder, STORE), 'write');
    return new FailureList(database).list();
  }

  get #story(): string {
    return [...this.#log, this.#lastOutput].join('\n');
  }

  get #hasDatabase(): boolean {
    return existsSync(join(this.#project.folder, STORE, DATABASE_FILE));
  }

  get #present(): Bug[] {
    return Object.keys(this.#project.settings.bugs) as Bug[];
  }

  #oneIn(count: number): boolean {
    return this.#below(count) === 0;
  }

  #pick<T>(list: readonly T[]): T {
    return list[this.#below(list.length)] as T;
  }
}

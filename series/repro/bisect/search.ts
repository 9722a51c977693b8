/** Drives `git bisect` in a worktree, after it has verified both ends. */

import { listCommits, runGit, tryGit } from '../../../trial/project/git.ts';
import type { BisectVerdict } from './step.ts';

export interface JudgedCommit {
  readonly commit: string;
  readonly title: string;
  readonly verdict: BisectVerdict['commit'];
  readonly why: string;
}

export interface Bisection {
  /** In the order in which they ran: the bad end, the good end, and then the commits between them. */
  readonly steps: readonly JudgedCommit[];
  /** One of them is the first bad commit. There are several if commits were skipped, and none if an end was wrong. */
  readonly candidates: readonly JudgedCommit[];
}

/** `good` must be an ancestor of `bad`. Throws GitError. */
export async function searchCommits(
  worktree: string,
  { good, bad }: { readonly good: string; readonly bad: string },
  judge: (commit: Pick<JudgedCommit, 'commit' | 'title'>, candidates?: number) => Promise<JudgedCommit>,
): Promise<Bisection> {
  const steps: JudgedCommit[] = [];
  const runStep = async (revision: string, candidates?: number): Promise<JudgedCommit> => {
    const [commit] = listCommits(worktree, '-1', revision);
    const step = await judge(commit as NonNullable<typeof commit>, candidates);
    steps.push(step);
    return step;
  };
  runGit(worktree, 'bisect', 'start', '--no-checkout', bad, '--');
  // The bad end goes first: it measures the failure's rate, which sets how many runs each good commit takes.
  if ((await runStep(bad)).verdict !== 'bad') return { steps, candidates: [] };
  let last = await runStep(good);
  if (last.verdict !== 'good') return { steps, candidates: [] };
  for (;;) {
    // Git fails when only skipped commits are left.
    tryGit(worktree, 'bisect', last.verdict, last.commit);
    const left = listCommits(worktree, 'refs/bisect/bad', '--not', '--glob=refs/bisect/good-*');
    const candidates = left.flatMap(({ commit }) => steps.find((step) => step.commit === commit) ?? []);
    if (candidates.length === left.length) return { steps, candidates };
    last = await runStep('BISECT_HEAD', left.length);
    if (steps.findIndex(({ commit }) => commit === last.commit) < steps.length - 1)
      throw new Error(`git bisect makes no progress after ${last.commit}`);
  }
}

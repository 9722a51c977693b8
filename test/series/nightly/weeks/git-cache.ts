/** The projects here change only by commits, so git's answers hold from one commit to the next. */

const answers = new Map<string, unknown>();

export const cacheUntilCommit =
  (spawn: (program: string, args: string[], options: object) => unknown) =>
  (program: string, args: string[], options: object): unknown => {
    const run = () => spawn(program, args, options);
    if (program !== 'git') return run();
    const answer = answers.getOrInsertComputed(JSON.stringify([args, options]), run);
    if (args.includes('commit')) answers.clear();
    return answer;
  };

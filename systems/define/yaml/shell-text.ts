/**
 * Finds the arguments and files that a shell will interpret, in the commands of a system in YAML. A placeholder such as
 * `{options.name}` may only expand to harmless characters there, which prevents shell injection.
 */

import path from 'node:path';

const POSIX_SHELL = /^(?:ba|da|z|k|a)?sh$/;
const SHELL = /^(?:(?:r?ba|da|z|m?k|a|ya|po|t?c|fi)?sh)[\d.]*$/;
/** These hand the word after their flag to a shell. */
const WRAPPER = /^(?:su|runuser|flock|script|npx)$/;
/** These join all their arguments into a script. */
const JOINER = /^(?:ssh|sg|watch)$/;
/** These run the program that follows. After any other, "watch" or "script" is only an argument. */
const LAUNCHER = /^(?:sudo|doas|env|nice|timeout|setpriv|unshare|runuser)$/;
/** A flag whose next argument is a script, such as `-c` or `-ec`. */
const SCRIPT_FLAG = /^(?:-[a-zA-Z]*c[a-zA-Z]*|--(?:session-)?command|--call)$/;
/** A flag with the script attached, such as `--command=…`. */
const FLAG_WITH_SCRIPT = /^(?:-[a-zA-Z]*c.|--(?:session-)?command=|--call=)/;
/** In a script: `. FILE`, `source FILE` or `sh FILE`. */
const LOADED_FILE = /(?<![^\s;&|(/])(?:\.|source|(?:ba|da|z|k)?sh)[ \t]+(?:[-<]\w*[ \t]+)*([^\s;&|)]+)/g;

/** Whether a value means the same to a shell inside and outside of quotes. */
export const isShellSafe = (value: string): boolean => /^[\p{L}\p{N}_@%+=:,./-]*$/u.test(value);

/** The script of a plain `sh -c`, which can take its values as arguments; otherwise empty. */
export function findShellScript(args: readonly string[]): string {
  const shellIndex = args.findIndex((arg) => POSIX_SHELL.test(path.basename(arg)));
  const flagIndex = args.findIndex(
    (arg, index) => shellIndex >= 0 && index > shellIndex && /^-[a-z]*c[a-z]*$/.test(arg),
  );
  return args.find((arg, index) => flagIndex >= 0 && index > flagIndex && !arg.startsWith('-')) ?? '';
}

/** Whether a shell interprets this argument, given the arguments before it. */
export function isScriptArgument(arg: string, before: readonly string[]): boolean {
  return before.some((program, index) => {
    const name = path.basename(program);
    const between = before.slice(index + 1);
    if (index > 0 && /^(?:script|watch|sg|ssh)$/.test(name) && !LAUNCHER.test(path.basename(before[0] ?? '')))
      return false;
    // With this flag it runs a program itself.
    if (name === 'runuser' && between.some((other) => /^(?:-u|--user)/.test(other))) return false;
    // `env -S` splits and expands its argument much like a shell.
    if (name === 'env')
      return /^(?:-\w*S|--split-string)$/.test(between.at(-1) ?? '') || /^(?:-S|--split-string=)/.test(arg);
    if (!SHELL.test(name) && !WRAPPER.test(name)) return JOINER.test(name);
    const flagIndex = between.findIndex((other) => SCRIPT_FLAG.test(other));
    return flagIndex < 0 ? FLAG_WITH_SCRIPT.test(arg) : areOptions(between.slice(flagIndex + 1));
  });
}

/**
 * Whether a file is a shell script: by its name, by its first line, or because a command or another file hands it to a
 * shell.
 */
export function isScriptFile(
  name: string,
  files: { readonly [name: string]: string },
  command: readonly string[],
): boolean {
  const loaded = [...command, ...Object.values(files)].flatMap((script) => [...script.matchAll(LOADED_FILE)]);
  if (loaded.some(([, file = '']) => path.basename(file.replace(/["']/g, '')) === path.basename(name))) return true;
  const isRunByShell = (arg: string, index: number): boolean => {
    const before = command.slice(0, index);
    const isPrecedingShell = (program: string, programIndex: number) =>
      SHELL.test(path.basename(program)) && areOptions(before.slice(programIndex + 1));
    return (
      path.basename(arg) === path.basename(name) && before.some(isPrecedingShell) && !isScriptArgument(arg, before)
    );
  };
  return /\.(?:ba)?sh$/.test(name) || /^#!.*sh\b/.test(files[name] ?? '') || command.some(isRunByShell);
}

/** Whether all these are shell options, including the value in `-o pipefail`. */
const areOptions = (args: readonly string[]): boolean =>
  args.every((arg, index) => /^[-+]/.test(arg) || /^[-+]\w*o$/i.test(args[index - 1] ?? ''));

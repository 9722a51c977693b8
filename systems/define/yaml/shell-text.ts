/**
 * Finds the words of a command that a shell will interpret, so that no value of a placeholder can become shell syntax
 * there.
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
const SCRIPT_FLAG = /^(?:-[a-zA-Z]*c[a-zA-Z]*|--(?:session-)?command|--call)$/;
const FLAG_WITH_SCRIPT = /^(?:-[a-zA-Z]*c.|--(?:session-)?command=|--call=)/;
/** In a script: `. FILE`, `source FILE` or `sh FILE`. */
const LOADED_FILE = /(?<![^\s;&|(/])(?:\.|source|(?:ba|da|z|k)?sh)[ \t]+(?:[-<]\w*[ \t]+)*([^\s;&|)]+)/g;

/** Whether a value means the same to a shell inside and outside of quotes. */
export const isPlainToShell = (value: string): boolean => /^[\p{L}\p{N}_@%+=:,./-]*$/u.test(value);

/** The script of a plain `sh -c`, which can take its values as arguments; otherwise empty. */
export function scriptOfShell(words: readonly string[]): string {
  const shell = words.findIndex((word) => POSIX_SHELL.test(path.basename(word)));
  const flag = words.findIndex((word, at) => shell >= 0 && at > shell && /^-[a-z]*c[a-z]*$/.test(word));
  return words.find((word, at) => flag >= 0 && at > flag && !word.startsWith('-')) ?? '';
}

/** Whether a shell interprets this word, given the words before it. */
export function isScript(word: string, before: readonly string[]): boolean {
  return before.some((program, at) => {
    const name = path.basename(program);
    const between = before.slice(at + 1);
    if (at > 0 && /^(?:script|watch|sg|ssh)$/.test(name) && !LAUNCHER.test(path.basename(before[0] ?? '')))
      return false;
    // With this flag it runs a program itself.
    if (name === 'runuser' && between.some((one) => /^(?:-u|--user)/.test(one))) return false;
    if (name === 'env')
      return /^(?:-\w*S|--split-string)$/.test(between.at(-1) ?? '') || /^(?:-S|--split-string=)/.test(word);
    if (!SHELL.test(name) && !WRAPPER.test(name)) return JOINER.test(name);
    const flag = between.findIndex((one) => SCRIPT_FLAG.test(one));
    return flag < 0 ? FLAG_WITH_SCRIPT.test(word) : areOptions(between.slice(flag + 1));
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
  const isRun = (word: string, at: number): boolean => {
    const before = command.slice(0, at);
    const follows = (program: string, from: number) =>
      SHELL.test(path.basename(program)) && areOptions(before.slice(from + 1));
    return path.basename(word) === path.basename(name) && before.some(follows) && !isScript(word, before);
  };
  return /\.(?:ba)?sh$/.test(name) || /^#!.*sh\b/.test(files[name] ?? '') || command.some(isRun);
}

const areOptions = (words: readonly string[]): boolean =>
  words.every((word, at) => /^[-+]/.test(word) || /^[-+]\w*o$/i.test(words[at - 1] ?? ''));

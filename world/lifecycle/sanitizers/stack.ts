/** Parses the stacks in a sanitizer's report, and names the place in the user's code that a stack points to. */

export interface Frame {
  /** The function. Empty if the program has no symbols. */
  readonly name: string;
  /** A path and a line. Empty if the program has no debug information. */
  readonly source: string;
  /** A binary and an offset, if the report gives them. */
  readonly module: string;
}

/** Frames of the sanitizer and of standard libraries. Unrelated bugs share them, so they identify none. */
const LIBRARY_PATH =
  /libsanitizer\/|compiler-rt\/|libclang_rt|\blib(?:[at]san|c|stdc\+\+)\.so|\/include\/c\+\+\/|^\/usr\/include\/|^\/rustc\/|\b(?:sysdeps|csu|nptl)\//;
const LIBRARY_FUNCTION =
  /^_+(?:interceptor|[at]san|sanitizer|libc)_|^(?:runtime|internal|sync|reflect|syscall|bytes|strings|bufio|fmt|sort|slices|maps|container|encoding|math)[./]/;

/** Parses what follows a frame's number, as in "0x55d5 in put /src/store.c:12:3 (store+0x1218)". */
export function parseNativeFrame(text: string): Frame {
  const whole = text.replace(/^0x\w+ +(?:in )?| \(BuildId: \w+\)|<null>/g, '');
  const [, located = whole, module = ''] = /^(.*)\(([^()]+\+0x\w+)\)$/.exec(whole) ?? [];
  const rest = located.trim();
  // Both a C++ signature and an absolute path may contain spaces.
  const [, name = rest, source = ''] =
    /^(.*?) (\/.*?:\d+)(?::\d+)?$/.exec(rest) ?? /^(.*) (\S+?:\d+)(?::\d+)?$/.exec(rest) ?? [];
  return { name, source, module };
}

/** Takes the innermost frame first. The result has nothing that differs between runs or checkouts. */
export function describePlace(stack: readonly Frame[]): string {
  const own = stack.filter((frame) => !isLibraryFrame(frame));
  const located = own.find(({ source }) => source !== '');
  if (located !== undefined) return describeFrame(located);
  // Without sources, the innermost frame may be a library function that was linked statically.
  return (own.length > 0 ? own : stack).slice(0, 2).map(describeFrame).join(' from ');
}

export const stripFolders = (path: string): string => path.replace(/^.*[\\/]/, '');

const isLibraryFrame = ({ name, source, module }: Frame): boolean =>
  LIBRARY_FUNCTION.test(name) || LIBRARY_PATH.test(source) || LIBRARY_PATH.test(module);

function describeFrame({ name, source, module }: Frame): string {
  const location = stripFolders(source || module);
  return name && location ? `${location} (${stripFolders(name)})` : location || name;
}

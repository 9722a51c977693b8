/**
 * Keeps TypeScript on its own lines for a debugger. tsx compiles each file to one line, and `node inspect` reads no
 * source maps.
 */

import { readFileSync } from 'node:fs';
import { type LoadHookSync, SourceMap, stripTypeScriptTypes } from 'node:module';
import { fileURLToPath } from 'node:url';
import { transformSync } from 'esbuild';

const MAP_COMMENT = '\n//# sourceMappingURL=data:';
/** A line may end after these. It may not after a word such as `return`. */
const BREAKABLE_END = /(?:[;,:=?&|(){}[]|else )$/;

/** A loader hook that must run outside tsx's. */
export const loadWithSourceLines: LoadHookSync = (url, context, next) => {
  const loaded = next(url, context);
  if (!/^file:.*\.m?tsx?$/.test(url)) return loaded;
  const compiled = String(loaded.source);
  if (!compiled.includes(MAP_COMMENT)) return loaded;
  return { ...loaded, source: eraseTypes(fileURLToPath(url), compiled) ?? restoreLines(compiled) };
};

/** The file with spaces in place of its types. Null if that is not the compiled program, as with an enum. */
function eraseTypes(file: string, compiled: string): string | null {
  try {
    const erased = stripTypeScriptTypes(readFileSync(file, 'utf8'));
    // These are tsx's options.
    const { code } = transformSync(erased, {
      sourcefile: file,
      format: 'esm',
      keepNames: true,
      minifyWhitespace: true,
    });
    return compiled.slice(0, compiled.lastIndexOf(MAP_COMMENT)).trim() === code.trim() ? erased : null;
  } catch {
    return null;
  }
}

/** Adds white space to compiled code, so that its parts stand where they do in the source. */
function restoreLines(compiled: string): string {
  // Without comments and template literals, all the code is on one line. esbuild joins its source map with tsx's.
  const { code, map } = transformSync(compiled, {
    minifyWhitespace: true,
    legalComments: 'none',
    supported: { 'template-literal': false },
    sourcemap: true,
  });
  const positions = new SourceMap(JSON.parse(map));
  const lines: string[] = [];
  let line = '';
  for (let column = 0; column < code.length; column++) {
    const entry = positions.findEntry(0, column);
    const startsToken = 'originalLine' in entry && entry.generatedColumn === column;
    if (startsToken && BREAKABLE_END.test(line)) {
      for (; lines.length < entry.originalLine; line = '') lines.push(line);
      if (line === '') line = ' '.repeat(entry.originalColumn);
    }
    line += code.charAt(column);
  }
  return [...lines, line].join('\n');
}

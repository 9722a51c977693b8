// Loads a CommonJS file with V8's code cache. Node's own cache, from version 22 on, lacks the functions that are
// compiled as they are called.
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { Script } from 'node:vm';

/** Call `keep` after a typical run, so that the cache has the functions that it used. */
export function loadCached(file) {
  const cache = `${file}.${process.version}-${process.arch}.cache`;
  const cachedData = tried(() => readFileSync(cache));
  // V8 only compares the length of the source, but each build has a folder of its own.
  const source = `(function (module, require) {${readFileSync(file, 'utf8')}\n})`;
  const script = new Script(source, { filename: file, cachedData });
  const module = {};
  script.runInThisContext()(module, createRequire(file));
  const write = () => {
    writeFileSync(`${cache}.${process.pid}`, script.createCachedData());
    renameSync(`${cache}.${process.pid}`, cache);
  };
  return { exports: module.exports, keep: () => script.cachedDataRejected !== false && tried(write) };
}

/** There may be no cache yet, and the folder may be read-only. */
function tried(action) {
  try {
    return action();
  } catch {
    return undefined;
  }
}

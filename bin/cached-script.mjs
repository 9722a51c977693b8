// Loads a CommonJS file with V8's code cache. Node's own cache lacks the functions that are compiled on first call.
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { Script } from 'node:vm';

/**
 * Call `saveCache` after a typical run, so that the cache has the functions that it used. A valid cache is left alone.
 */
export function loadCached(file) {
  const cache = `${file}.${process.version}-${process.arch}.cache`;
  const cachedData = ignoreErrors(() => readFileSync(cache));
  // V8 validates a cache only by the length of the source. That suffices, because each build has its own folder.
  const source = `(function (module, require, MODULE_URL, importFromHost) {${readFileSync(file, 'utf8')}\n})`;
  const script = new Script(source, { filename: file, cachedData });
  const module = {};
  script.runInThisContext()(module, createRequire(file), pathToFileURL(file).href, (url) => import(url));
  const writeCache = () => {
    writeFileSync(`${cache}.${process.pid}`, script.createCachedData());
    renameSync(`${cache}.${process.pid}`, cache);
  };
  const hasCache = script.cachedDataRejected === false;
  return { exports: module.exports, hasCache, saveCache: () => hasCache || ignoreErrors(writeCache) };
}

/** There may be no cache yet, and the folder may be read-only. */
function ignoreErrors(action) {
  try {
    return action();
  } catch {
    return undefined;
  }
}

// Preloaded into every process and thread: appends the path of each CommonJS file that it loads to LOADED_FILES.
const { appendFileSync } = require('node:fs');

const load = require.extensions['.js'];
require.extensions['.js'] = (module, file) => {
  appendFileSync(process.env.LOADED_FILES, `${file}\n`);
  load(module, file);
};

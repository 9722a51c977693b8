// Registers over HTTP that outlast a kill: store.cjs PORT. The key "time" reads the clock.
const fs = require('node:fs');
const { text } = require('node:stream/consumers');

require('node:http')
  .createServer(async (request, response) => {
    const [file, body] = [`.${request.url}`, await text(request).catch(() => '')];
    if (body !== '') {
      fs.writeFileSync('draft', body);
      fs.renameSync('draft', file);
    }
    if (file === './time') response.end(String(Date.now()));
    else response.end(fs.existsSync(file) ? fs.readFileSync(file) : 'null');
  })
  .listen(process.argv[2], '127.0.0.1', () => console.log('listens'));

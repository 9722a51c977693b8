/** Opens a cache of images and puts one there. It then prints the cache's folder, and waits to be killed. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { openImageCache } from '../../../trial/images/cache.ts';

const { folder } = (await openImageCache())!.cache;
mkdirSync(`${folder}/image`);
writeFileSync(`${folder}/image/0`, 'of a read-only file', { mode: 0o400 });
console.log(folder);
setInterval(() => {}, 1000);

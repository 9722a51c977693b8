/** Node has this function, but @types/node does not declare it. */
declare module 'node:zlib' {
  function crc32c(data: string | NodeJS.ArrayBufferView, value?: number): number;
}

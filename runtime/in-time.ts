/** A timeout for promises returned by user code. */

/**
 * Rejects with an Error carrying `message` if the promise takes longer than `limitMs`. The timer keeps the process
 * alive meanwhile.
 */
export async function inTime<T>(promise: Promise<T>, limitMs: number, message: string): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(message)), limitMs);
  });
  try {
    return await Promise.race([promise, late]);
  } finally {
    clearTimeout(timer);
  }
}

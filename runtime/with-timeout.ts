/** A timeout for promises returned by user code. */

/**
 * Rejects with an Error carrying `message` if the promise takes longer than `limitMs`. The timer keeps the process
 * alive meanwhile.
 */
export async function withTimeout<T>(promise: Promise<T>, limitMs: number, message: string): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(message)), limitMs);
  });
  try {
    return await Promise.race([promise, timeout]);
  } finally {
    clearTimeout(timer);
  }
}

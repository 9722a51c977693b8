/**
 * The listener for a Piscina pool's errors. If a thread answers just before it is ended, Piscina rejects the task and
 * then reports the answer as an error, which would end the program. Other errors stay uncaught, since tasks might
 * otherwise wait forever for a thread that cannot start.
 */
export const ignoreLateReplies = (error: unknown): void => {
  if (!(error instanceof Error && error.message.startsWith('Unexpected message from Worker'))) throw error;
};

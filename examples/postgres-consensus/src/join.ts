import { isLicError, type SharedJoin } from '@lic/interfaces';
import { type Database, reasonOf } from './database.ts';

const retryMs = 250;

/** Gets the triad's record, waits for the database as long as that takes, and closes it. */
export async function joinTriad(database: Database, join: SharedJoin): Promise<Uint8Array> {
  const { runtime, proposal, signal } = join;
  const interrupt = (): void => void database.close();
  signal.addEventListener('abort', interrupt);
  let reported: string | undefined;
  try {
    for (;;) {
      try {
        signal.throwIfAborted();
        return await database.join(proposal);
      } catch (error) {
        signal.throwIfAborted();
        if (isLicError(error, 'CONSENSUS_REFUSED')) throw error;
        const reason = `The server waits for the database: ${reasonOf(error)}`;
        if (reason !== reported) join.onWaiting(reason);
        reported = reason;
      }
      await new Promise<void>((resolve) => runtime.setTimer(retryMs, resolve));
    }
  } finally {
    signal.removeEventListener('abort', interrupt);
    await database.close();
  }
}

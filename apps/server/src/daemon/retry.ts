import { errorMessage, LicError, type Logger, type Runtime } from '@lic/interfaces';
import { backoffAfter, sleep } from '@lic/runtime/internal/async';
import { isTransient } from '@lic/runtime/internal/system-errors';

/** The backoff after a transient error. It doubles with each failure. */
const retryMs = { min: 500, max: 30_000 } as const;

/**
 * Runs a server's startup, and retries it after transient errors (too many open files, a full disk), since a process
 * that exited would only be restarted. Throws permanent errors, and throws the last error once `stopped` settles.
 */
export async function retryStartup<Value>(
  work: () => Promise<Value>,
  parts: {
    readonly runtime: Pick<Runtime, 'setTimer'>;
    readonly logger: Logger;
    readonly stopped: Promise<unknown>;
    /** If false, a transient error is thrown too, with a code after which a service manager restarts the process. */
    readonly retriesStart?: boolean;
  },
): Promise<Value> {
  const { runtime, logger, stopped } = parts;
  let isStopped = false;
  const stopping = stopped.then(() => {
    isStopped = true;
  });
  for (let pauseMs: number = retryMs.min; ; pauseMs = backoffAfter(pauseMs, retryMs)) {
    try {
      return await work();
    } catch (error) {
      if (isStopped || !isTransient(error)) throw error;
      if (parts.retriesStart === false)
        throw new LicError('NO_SERVER', `This server can't start yet: ${errorMessage(error)}`);
      logger.error('this server cannot start yet; retrying', { reason: errorMessage(error), pauseMs });
      await Promise.race([sleep(runtime, pauseMs), stopping]);
    }
  }
}

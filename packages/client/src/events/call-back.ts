import { errorMessage, type Logger } from '@lic/interfaces';
import { outsideRequests } from './async-context.ts';

/** Runs a callback of the product. If it throws or rejects, that is logged, and the client goes on. */
export function callBack(logger: Logger, name: string, callback: () => unknown): void {
  const log = (error: unknown): void => logger.error(`${name} threw: ${errorMessage(error)}`, { err: error });
  try {
    const result = outsideRequests(callback);
    if (result instanceof Promise) result.catch(log);
  } catch (error) {
    log(error);
  }
}

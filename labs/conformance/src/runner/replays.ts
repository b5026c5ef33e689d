import { errorMessage } from '@lic/interfaces';
import type { Stall } from './stall-watch.ts';

/** How often one client plays a scenario, if the machine stalls each time. */
export const playsMax = 5;

/** The share of a wait that a stall must take. It is well below 1, since real servers and short threads aren't measured. */
const stalledShareMin = 0.25;

/** A failure that a measured stall can explain. */
class StalledFailure extends Error {}

/** The error to throw after a step with this wait has failed. It causes a replay only if the stall was long enough. */
export function failureAfter({ driverMs, suiteMs }: Stall, waitMs: number, cause: unknown): Error {
  const figures = `With a wait of ${waitMs} ms, the driver stalled for ${driverMs} ms, and the suite for ${suiteMs} ms.`;
  const message = `${errorMessage(cause)}\n${figures}`;
  const hasStalled = driverMs + suiteMs >= stalledShareMin * waitMs;
  return hasStalled ? new StalledFailure(message, { cause }) : new Error(message, { cause });
}

/**
 * Plays a scenario, and starts it again after a stall. A repeat of only the failed call would pass a client whose first
 * call is always wrong.
 *
 * @param replays Gets the reason for each replay.
 */
export async function playDespiteStalls(play: () => Promise<void>, replays: string[]): Promise<void> {
  for (let plays = 1; ; plays++) {
    try {
      return await play();
    } catch (error) {
      if (!(error instanceof StalledFailure) || plays === playsMax) throw error;
      replays.push(error.message);
    }
  }
}

/** A product that is about to quit after a change of networks. */
export interface Quitter {
  readonly quit: () => Promise<void>;
  /** Throws unless the servers have learnt of the quit. */
  readonly expectHeard: () => Promise<unknown>;
}

/** The time in which a quit must take effect (guarantee D2 Freed seats). */
export const freedWithinMs = 10_000;

/** How many products {@link expectQuitHeard} tries. */
export const quitsMax = 5;

/** A client gives up after about 5 s, which no option changes. A quit that is shorter than this had time left. */
const outOfTimeMs = 4_000;

/**
 * Throws unless a product's quit reaches the servers. On a busy machine, the new connection may take longer than a
 * client may wait, so another product tries then. A client that gives up early fails at once.
 *
 * @param prepare Gets the number of the attempt, counted from 1.
 */
export async function expectQuitHeard(prepare: (attempt: number) => Promise<Quitter>): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const { quit, expectHeard } = await prepare(attempt);
    const beganMs = performance.now();
    await quit();
    const hadTimeLeft = performance.now() - beganMs < outOfTimeMs;
    try {
      await expectHeard();
      return;
    } catch (error) {
      if (hadTimeLeft || attempt === quitsMax) throw error;
    }
  }
}

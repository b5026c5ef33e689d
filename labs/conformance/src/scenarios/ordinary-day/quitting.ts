import type { Product } from '../../runner/product.ts';
import { failureAfter } from '../../runner/replays.ts';

/** A product that is about to quit after a change of networks. */
interface Quitter {
  readonly product: Product;
  readonly quit: () => Promise<void>;
  /** Throws unless the servers have learnt of the quit. */
  readonly expectHeard: () => Promise<unknown>;
}

/** The time in which a quit must take effect (guarantee D2 Freed seats). */
export const freedWithinMs = 10_000;

/** A client gives up after about 5 s, which no option changes. A quit that is shorter than this had time left. */
const outOfTimeMs = 4_000;

/** The part of those 5 s that is left for a new connection, once the client has noticed that the old one is silent. */
const reconnectMs = 2_500;

/** Throws unless a product's quit reaches the servers. No stall excuses a client that gives up early. */
export async function expectQuitHeard({ product, quit, expectHeard }: Quitter): Promise<void> {
  const beganMs = performance.now();
  const endWatch = product.watchStall();
  const quitting = quit();
  const stall = await quitting.then(endWatch, endWatch);
  await quitting;
  const hadTimeLeft = performance.now() - beganMs < outOfTimeMs;
  try {
    await expectHeard();
  } catch (error) {
    throw hadTimeLeft ? error : failureAfter(stall, reconnectMs, error);
  }
}

import type { Runtime } from '@lic/interfaces';

/** Upper bounds of Firefox's delay. The first allows for the lost connection, which also counts as a failure. */
const firstDelayMs = 600;
const delayFactor = 1.5;
const delayMsMax = 60_000;

/** Whether this is Firefox, or a browser that is built on it. */
export function isFirefox(): boolean {
  const { navigator } = globalThis as { readonly navigator?: { readonly userAgent?: string } };
  return navigator?.userAgent?.includes('Firefox/') === true;
}

/**
 * Avoids Firefox's own backoff, which would add to the client's. Firefox delays a WebSocket for up to a minute after
 * earlier ones have failed, and counts those failures for each path. Servers accept any path, so a dial that would be
 * delayed gets a new one. All other dials use `/`, since a reverse proxy may forward nothing else.
 */
export class FirefoxBackoff {
  readonly #runtime: Runtime;
  /** Firefox's delay for the path `/` of each address that has failed. Its end is in monotonic ms. */
  readonly #delays = new Map<string, { readonly lengthMs: number; readonly untilMs: number }>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Calls `open` with a URL of `address` that Firefox does not delay. */
  async dial<Opened>(address: string, open: (url: string) => Promise<Opened>): Promise<Opened> {
    const runtime = this.#runtime;
    const delay = this.#delays.get(address);
    if (delay !== undefined && runtime.monotonic() < delay.untilMs) return open(`${address}/retry-${runtime.now()}`);
    try {
      const opened = await open(address);
      this.#delays.delete(address);
      return opened;
    } catch (error) {
      const lengthMs = delay === undefined ? firstDelayMs : Math.min(delay.lengthMs * delayFactor, delayMsMax);
      this.#delays.set(address, { lengthMs, untilMs: runtime.monotonic() + lengthMs });
      throw error;
    }
  }
}

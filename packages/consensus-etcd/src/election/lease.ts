import type { Logger, Runtime, Timer } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import type { Gateway } from '../gateway/gateway.ts';

/** This server's clock may be slower than etcd's by this fraction. */
const clockDrift = 0.05;

export interface LeaseParts {
  readonly gateway: Gateway;
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly seconds: number;
  /** Interval of keep-alives in milliseconds. */
  readonly everyMs: number;
  /** etcd has answered. `revision` is the cluster's. */
  onAnswer(revision: number): void;
  /**
   * Called with a new lease, or with null when the lease is lost. The keys that were bound to it are then gone, or soon
   * will be.
   */
  onChange(id: string | null): void;
}

interface RawLease {
  readonly header: { readonly revision: string };
  readonly ID: string;
  readonly TTL?: string;
}

/**
 * This server's lease in etcd. It expires locally before it does in etcd, because the local timer starts when the
 * answered request was *sent*, by the monotonic clock.
 */
export class Lease {
  readonly #parts: LeaseParts;
  readonly #stopping = new AbortController();
  #id: string | null = null;
  #timer: Timer | undefined;

  constructor(parts: LeaseParts) {
    this.#parts = parts;
  }

  /** The lease's id; null: there is none. */
  get id(): string | null {
    return this.#id;
  }

  start(): void {
    void this.#run();
  }

  /** Revokes the lease, so that leadership ends immediately. Waits at most `forMs` for that. Never throws. */
  async stop(forMs: number): Promise<void> {
    const id = this.#id;
    this.#end();
    this.#stopping.abort();
    if (id === null) return;
    await this.#parts.gateway.call('/v3/lease/revoke', { ID: id }, { forMs }).catch(() => {});
  }

  async #run(): Promise<void> {
    const { gateway, runtime, seconds, everyMs, logger } = this.#parts;
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      const id = this.#id;
      const sentAt = runtime.monotonic();
      try {
        // An answer after the lease has expired is useless; a new lease is requested then.
        const forMs = Math.max(everyMs, seconds * 500);
        const answer =
          id === null
            ? await gateway.call<RawLease>('/v3/lease/grant', { TTL: seconds }, { signal, forMs })
            : (await gateway.call<{ result: RawLease }>('/v3/lease/keepalive', { ID: id }, { signal, forMs })).result;
        const validMs = Number(answer.TTL ?? 0) * 1_000 * (1 - clockDrift);
        if (id === this.#id && !signal.aborted) this.#extend(answer.ID, sentAt + validMs);
        this.#parts.onAnswer(Number(answer.header.revision));
      } catch (error) {
        if (!signal.aborted) logger.debug('could not renew the etcd lease', { err: error });
      }
      if (this.#id !== null || id === null) await sleep(runtime, everyMs, { signal });
    }
  }

  #extend(id: string, until: number): void {
    const { runtime, onChange } = this.#parts;
    this.#timer?.cancel();
    const left = until - runtime.monotonic();
    if (left <= 0) {
      this.#end();
      return;
    }
    this.#timer = runtime.setTimer(left, () => this.#end());
    if (this.#id === id) return;
    this.#id = id;
    onChange(id);
  }

  #end(): void {
    this.#timer?.cancel();
    if (this.#id === null) return;
    this.#id = null;
    this.#parts.onChange(null);
  }
}

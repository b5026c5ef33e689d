import type { Logger, Runtime } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { noticeLine } from '@lic/protocol/internal';

/** Health checks repeat. Fewer refusals may come from somebody who tries `curl` on the proxy's machine. */
const refusalsMin = 3;
/** A proxy counts as trusting the certificate after this long without a refusal, ms. HAProxy checks every 2 s. */
const gapMs = 20_000;

/**
 * Detects the trusted proxies that keep refusing this server's certificate, as after a replaced disk or a restore. Such
 * a proxy sends no client here.
 */
export class RefusingProxies {
  readonly #runtime: Runtime;
  readonly #logger: Logger;
  readonly #series = new Map<string, { readonly count: number; readonly lastMs: number }>();

  constructor(runtime: Runtime, logger: Logger) {
    this.#runtime = runtime;
    this.#logger = logger;
  }

  /** The proxy at this IP address has refused the certificate in a handshake. */
  refused(proxy: string): void {
    this.#forgetOld();
    const count = (this.#series.get(proxy)?.count ?? 0) + 1;
    this.#series.set(proxy, { count, lastMs: this.#runtime.monotonic() });
    if (count === refusalsMin) this.#logger.warn(noticeLine(noticeOf(proxy)));
  }

  /** One notice for each proxy that refuses the certificate now. */
  notices(): readonly Notice[] {
    this.#forgetOld();
    return [...this.#series].filter(([, { count }]) => count >= refusalsMin).map(([proxy]) => noticeOf(proxy));
  }

  #forgetOld(): void {
    for (const [proxy, { lastMs }] of this.#series)
      if (this.#runtime.monotonic() - lastMs >= gapMs) this.#series.delete(proxy);
  }
}

function noticeOf(proxy: string): Notice {
  const text = `The proxy at ${proxy} rejects this server's certificate, so this server will become the leader only if no other server is eligible.`;
  return notice('PROXY_REFUSES_CERTIFICATE', text, { about: proxy });
}

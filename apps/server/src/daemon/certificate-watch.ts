import { asInvoker } from '@lic/common/src/system/as-owner.ts';
import { errorMessage, type Logger, type Runtime, type Timer } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import { certificatesIn } from '@lic/runtime/internal/pem';
import type { RenewableTls, TlsSettings } from '@lic/sockets/node';
import { chainDates } from './certificate-notices.ts';

interface WatchOptions {
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Reads the files again. */
  readonly read: () => Promise<TlsSettings>;
}

const advice = 'Replace the files specified by --tls-cert and --tls-key. Then send SIGHUP or restart the process.';

/**
 * Rereads the `--tls-cert` of a vendor's service, and warns of its expiry: immediately, after each rereading, and
 * daily.
 */
export class CertificateWatch implements Disposable {
  readonly #tls: RenewableTls;
  readonly #options: WatchOptions;
  #expiresAtMs: number | undefined;
  #timer: Timer | undefined;

  constructor(tls: RenewableTls, options: WatchOptions) {
    this.#tls = tls;
    this.#options = options;
    this.#check();
  }

  /** When the chain in use expires. Undefined if the service has no certificate. */
  readonly expiresAtMs = (): number | undefined => this.#expiresAtMs;

  /** Gives new connections the certificate that the files have now. If that fails, the old one stays. Never rejects. */
  async reread(): Promise<void> {
    const { logger, read } = this.#options;
    try {
      this.#tls.renew(await asInvoker(read));
      logger.info('the certificate was reloaded');
    } catch (error) {
      logger.error('the old certificate stays in use', { reason: errorMessage(error) });
    }
    this.#check();
  }

  [Symbol.dispose](): void {
    this.#timer?.cancel();
  }

  #check(): void {
    const { runtime, logger } = this.#options;
    const pem = this.#tls.listen?.cert;
    if (pem === undefined) return;
    const { expiresAtMs, due } = chainDates(certificatesIn(String(pem)), runtime.now());
    this.#expiresAtMs = expiresAtMs;
    for (const { text, isValid } of due) {
      const message = isValid ? 'the certificate expires soon' : 'the certificate is not valid';
      logger.warn(message, { code: 'CERTIFICATE_ENDING', reason: text, advice });
    }
    this.#timer?.cancel();
    this.#timer = runtime.setTimer(dayMs, () => this.#check(), { keepAlive: false });
  }
}

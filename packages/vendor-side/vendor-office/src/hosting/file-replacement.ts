import { errorMessage } from '@lic/interfaces';
import { type HostingSecret, hostedIdentityOf } from '../hosting-protocol/hosting-secret.ts';
import { salesIn, whyEnded } from '../issuing/places/sale.ts';
import { type HostedSale, isHostedSale } from '../sales/hosted-sale.ts';
import type { ServiceContext } from '../sales/service-context.ts';
import { reachedNow } from '../store/clocks.ts';
import { exposedLicenses, revokeExposedLicenses } from './exposed-licenses.ts';
import { issueForPresentKey } from './hosted-file.ts';

/** The time after which a pull repeats a pass that has left something out, ms. */
const retryMs = 600_000;

/** A sale whose files name a leaked key, and what happens to them. */
interface Outdated {
  readonly sale: HostedSale;
  readonly remedy: 'replaced' | 'revoked';
}

/**
 * Issues a superseding file to each running hosted sale after the hosting secret was replaced. A pull does that only for
 * its own customer, and the leaked key of one who sleeps would never reach the list of revoked keys. An ended sale gets no
 * file, so its unexpired licenses are revoked instead.
 */
export class FileReplacement {
  readonly #context: ServiceContext;
  /** The last generation whose pass has left nothing out. The first one has nothing to replace. */
  #completeGeneration = 1;
  #retry: { readonly generation: number; readonly atMs: number } | undefined;
  #pass: Promise<void> | undefined;
  #isClosed = false;

  constructor(context: ServiceContext) {
    this.#context = context;
  }

  /** Starts a pass in the background, unless one runs, or this service has completed one for this secret. */
  ensure(secret: HostingSecret): void {
    const { generation } = secret;
    if (this.#isClosed || this.#pass !== undefined || generation <= this.#completeGeneration) return;
    const { runtime } = this.#context.office.store;
    if (this.#retry?.generation === generation && runtime.monotonic() < this.#retry.atMs) return;
    this.#pass = this.#replaceAll(secret).then((isComplete) => {
      this.#pass = undefined;
      if (isComplete) this.#completeGeneration = generation;
      else this.#retry = { generation, atMs: runtime.monotonic() + retryMs };
    });
  }

  /** Ends a running pass after its present customer. The next service continues it. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#pass;
  }

  /** Returns whether no sale is left. Never rejects. */
  async #replaceAll(secret: HostingSecret): Promise<boolean> {
    const { logger } = this.#context;
    const counts = { replaced: 0, revoked: 0, left: 0 };
    const outdated = await this.#findOutdated(secret).catch((error: unknown) => {
      logger.warn('could not read the records of hosted customers, so their license files were not replaced', {
        reason: errorMessage(error),
      });
    });
    // A stop cuts the list short, and the vendor relies on the count in the log.
    if (outdated === undefined || this.#isClosed) return false;

    for (const { sale, remedy } of outdated) {
      if (this.#isClosed) return false;
      try {
        if (remedy === 'replaced') await issueForPresentKey(this.#context, sale);
        else await revokeExposedLicenses(this.#context, sale);
        counts[remedy]++;
      } catch (error) {
        counts.left++;
        logger.warn("a hosted customer's file still lists an old server key", {
          customer: sale.customer,
          reason: errorMessage(error),
        });
      }
    }
    logger.info('the license files of hosted customers were checked against the hosting secret', {
      generation: secret.generation,
      ...counts,
    });
    return counts.left === 0;
  }

  /** The sales with a usable file that names another key than this secret gives. */
  async #findOutdated(secret: HostingSecret): Promise<readonly Outdated[]> {
    const { store } = this.#context.office;
    const at = await reachedNow(store);
    const outdated: Outdated[] = [];
    for await (const part of store.journalParts()) {
      if (this.#isClosed) break;
      for (const sale of salesIn(part)) {
        if (!isHostedSale(sale)) continue;
        const [server] = sale.head.servers;
        if (server === undefined) continue;
        if (server.key === (await hostedIdentityOf(secret, sale.label)).publicKey) continue;
        if (whyEnded(sale, at) === undefined) outdated.push({ sale, remedy: 'replaced' });
        else if (exposedLicenses(sale, at).length > 0) outdated.push({ sale, remedy: 'revoked' });
      }
    }
    return outdated;
  }
}

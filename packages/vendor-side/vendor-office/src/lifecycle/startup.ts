import { resolve } from 'node:path';
import { isLicError, type Logger } from '@lic/interfaces';
import { lacksSecret, shownSecretPath } from '../directory/secret-file.ts';
import { hashOfKey } from '../input/license-key.ts';
import type { Office } from '../office/office.ts';
import { hasProblem, isMerging, unlessDiskFull } from '../store/faults.ts';
import { Restores } from './restores.ts';
import { Secret } from './secret.ts';
import { ShopToken } from './shop-token.ts';

/**
 * What a service does once, before its first change. A full disk, a missing standby, git's merge or a damaged root
 * journal only postpones that, and refreshes don't wait for it.
 */
export class Startup {
  /** When the office noticed a restore that awaited approval at the start. */
  restoredAt: string | undefined;
  /** Whether a restore was declared, and is not recorded yet. */
  isRestoreUnrecorded: boolean;
  readonly #office: Office;
  readonly #logger: Logger;
  /** The path of the secret's file, from a start without that file until its creation is logged. */
  #awaitedSecretPath: string | undefined;
  #secret: Secret | undefined;
  #completed: Promise<void> | undefined;

  constructor(office: Office, { isRestored, logger }: { readonly isRestored: boolean; readonly logger: Logger }) {
    this.#office = office;
    this.#logger = logger;
    if (office.secretPath !== undefined && lacksSecret(office.secretPath)) this.#awaitedSecretPath = office.secretPath;
    this.isRestoreUnrecorded = isRestored;
  }

  /** Makes the first attempt. It throws only for a mistake in the set-up, such as a wrong secret. */
  async begin(): Promise<void> {
    await this.complete().catch((error: unknown) => {
      const isTemporary = isMerging(error) || hasProblem(error, 'standby') || isLicError(error, 'JOURNAL_INVALID');
      if (!isTemporary) unlessDiskFull(error);
    });
  }

  /** Completes the start, unless that has succeeded before. Until then, the caller must hold no lock. */
  complete(): Promise<void> {
    this.#completed ??= this.#run().catch((error: unknown) => {
      this.#completed = undefined;
      throw error;
    });
    return this.#completed;
  }

  /** The office's secret. The call writes nothing. */
  async secret(): Promise<Secret> {
    this.#secret ??= await Secret.read(this.#office);
    return this.#secret;
  }

  /** A container loses a file outside its volumes, so the vendor must learn of it, even if the start then fails. */
  #logNewSecret(): void {
    const path = this.#awaitedSecretPath;
    if (path === undefined || lacksSecret(path)) return;
    this.#awaitedSecretPath = undefined;
    const message = "the service created the office's secret, from which all license keys are derived; back it up";
    this.#logger.warn(message, { path: shownSecretPath(resolve(path)) });
  }

  async #run(): Promise<void> {
    const { store } = this.#office;
    await this.#office.catalog();
    this.#secret = await Secret.load(this.#office).finally(() => this.#logNewSecret());
    const restore = await new Restores(store).notice({ isDeclared: this.isRestoreUnrecorded });
    this.isRestoreUnrecorded = false;
    this.restoredAt = restore?.isApproved === false ? restore.at : undefined;
    await new ShopToken(store).record();
    // The first search builds the index, which no customer should wait for.
    await store.journal({ customers: [], mentioning: [hashOfKey('')] });
  }
}

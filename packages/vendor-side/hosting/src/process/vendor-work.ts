import { errorMessage, LicError, type Logger } from '@lic/interfaces';
import type { CustomerServer } from '../customer/customer-server-contract.ts';
import type { CustomerStorage, Tenure } from '../storage/hosting-storage.ts';
import type { CustomerPulls } from './customer-pulls.ts';
import type { CustomerRecord } from './customer-record.ts';
import type { MoveWatch } from './move-watch.ts';
import type { Opened, ServerRunner } from './server-runner.ts';
import type { StateMachine } from './state-machine.ts';

interface VendorWorkParts {
  readonly logger: Logger;
  readonly state: StateMachine;
  readonly runner: ServerRunner;
  readonly move: Pick<MoveWatch, 'stop'>;
  /** Reads the customer's record, unless that was done. Undefined if it can't be read. */
  readonly open: () => Promise<Opened | undefined>;
  /** Runs work between the starts and stops of the server, and keeps the customer in memory meanwhile. */
  readonly inTurn: <Result>(work: () => Promise<Result>) => Promise<Result>;
}

/** What the vendor's commands, and the process itself, do with one customer. */
export class VendorWork {
  readonly #parts: VendorWorkParts;

  constructor(parts: VendorWorkParts) {
    this.#parts = parts;
  }

  /** Wakes the server without a connection, so that it frees the seats of clients that are gone. Never rejects. */
  adopt(): Promise<void> {
    return this.#parts.inTurn(async () => {
      const opened = await this.#parts.open();
      if (opened === undefined || this.#parts.runner.server !== undefined) return;
      // The answer may install a license, which runs in this queue, so only the bounded wait is safe here.
      await opened.pulls.pull('routine').endedOrOverdue;
      const refusal = await this.#parts.runner.start(opened, { kind: 'vendor' });
      const lacksFile = refusal === 'office' && opened.pulls.record.sale?.hasEnded === true;
      if (refusal === 'access' || lacksFile) await this.#abandonSessions();
    });
  }

  /** No server can free the seats of a customer who has moved out, or whose ended sale has no file for this secret. */
  async #abandonSessions(): Promise<void> {
    try {
      await this.#parts.runner.withTenure((tenure) => tenure.release(false));
    } catch (error) {
      this.#parts.logger.debug('could not release the sessions of a customer whose hosted seats have ended', {
        why: errorMessage(error),
      });
    }
  }

  /** Runs the vendor's work while the server is stopped. Afterwards even a failed server may start immediately. */
  whileStopped<Result>(work: (storage: CustomerStorage) => Promise<Result>): Promise<Result> {
    return this.#withTenure((tenure) => work(tenure.storage).finally(() => tenure.release(undefined)));
  }

  /** Runs the vendor's work on the server, which wakes for it. */
  async withServer<Result>(work: (server: CustomerServer) => Promise<Result>): Promise<Result> {
    const pulls = (await this.#parts.inTurn(() => this.#parts.open()))?.pulls;
    const hasSale = this.#parts.state.sale.name !== 'unknown';
    const verdict = this.#parts.state.verdictFor({ kind: 'vendor' });
    if (hasSale && (verdict === 'office' || verdict === 'access')) await pulls?.pull('routine').ended;
    return this.#parts.inTurn(async () => {
      return work(await this.#parts.runner.requireServer(await this.#parts.open()));
    });
  }

  /** Asks the office for the sale now. Undefined if it gives no answer, or an outdated one. */
  async pullSale(): Promise<CustomerRecord['sale']> {
    const opened = await this.#parts.inTurn(() => this.#parts.open());
    return (await opened?.pulls.refresh()) === true ? opened?.pulls.record.sale : undefined;
  }

  /** Makes the next start of the server wait for an answer of the office. */
  async distrustRecord(): Promise<void> {
    await (await this.#parts.inTurn(() => this.#parts.open()))?.pulls.distrust();
  }

  /** Closes the pool. The takeover comes last, so it deposes any process that has started the server without the mark. */
  async close(): Promise<void> {
    await this.#parts.inTurn(async () => (await this.#requirePulls()).mark('closed'));
    await this.#withTenure((tenure) => tenure.release(false));
  }

  reopen(): Promise<void> {
    return this.#parts.inTurn(async () => (await this.#requirePulls()).mark('open'));
  }

  async #requirePulls(): Promise<CustomerPulls> {
    const opened = await this.#parts.open();
    if (opened === undefined) throw new LicError('NOT_READY', "The customer's record can't be read right now.");
    return opened.pulls;
  }

  /** Removes the customer's data. */
  erase(): Promise<void> {
    return this.#withTenure(async (tenure) => {
      try {
        const pulls = await this.#requirePulls();
        // Another process may have closed the pool, and that mark outlasts the erasure.
        await pulls.reread();
        this.#parts.move.stop();
        await pulls.erase(tenure.storage);
      } finally {
        // No process must wake the customer later for the sake of its sessions.
        await tenure.release(false);
      }
    });
  }

  #withTenure<Result>(work: (tenure: Tenure) => Promise<Result>): Promise<Result> {
    return this.#parts.inTurn(() => this.#parts.runner.withTenure(work));
  }
}

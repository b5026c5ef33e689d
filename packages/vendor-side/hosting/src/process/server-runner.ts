import { errorMessage, LicError, type Logger, type Runtime } from '@lic/interfaces';
import type { SerialQueue } from '@lic/runtime/internal/async';
import { type HostingSecret, personalCheckOf } from '@lic/vendor/internal/hosting';
import type { CustomerServer, CustomerServerOptions } from '../customer/customer-server-contract.ts';
import type { HostingStorage, TakeRefusal, Tenure } from '../storage/hosting-storage.ts';
import type { CustomerPulls } from './customer-pulls.ts';
import type { Caller, StateRefusal } from './customer-state.ts';
import { hostingLimits } from './hosting-limits.ts';
import type { HostingCounts } from './hosting-metrics.ts';
import { markServed, noticeRemoval } from './served-mark.ts';
import type { StateMachine } from './state-machine.ts';

/** What the servers of all customers of a process share. */
export interface ServerRunnerParts {
  /** Its `now` is license time. */
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly counts: HostingCounts;
  readonly storage: HostingStorage;
  readonly secret: HostingSecret;
  readonly version: string | undefined;
  /** When the process began, or last stopped any server that had sessions, in monotonic ms. */
  readonly silence: { sinceMs: number };
  /** The process clock's `gaps`. */
  readonly timeGaps?: CustomerServerOptions['timeGaps'];
  /** The process clock's `markAtLossMs`. */
  readonly markAtLossMs: number;
  readonly startServer: (options: CustomerServerOptions) => Promise<CustomerServer>;
}

/** What is read once, at the first proved connection. */
export interface Opened {
  readonly identity: CustomerServerOptions['identity'];
  readonly pulls: CustomerPulls;
}

/** The customer whose server runs. */
interface Owner {
  readonly label: string;
  readonly logger: Logger;
  readonly state: StateMachine;
  /** The queue in which the customer calls the runner. */
  readonly lifecycle: SerialQueue;
  /** Called when the server has become idle, or has stopped by itself. */
  readonly onIdle: () => void;
}

interface Running {
  readonly pulls: CustomerPulls;
  readonly server: CustomerServer;
  readonly tenure: Tenure;
  /** The move for which the server serves only a backup. */
  readonly moveId: string | undefined;
  /** The number of the active license file. */
  file: number;
}

type StartRefusal = TakeRefusal | StateRefusal;

/** Why a server does not start, for the vendor. */
const startRefusalTexts: Record<StartRefusal, string> = {
  elsewhere: 'Another hosting process has just taken over this customer.',
  unready: "Check the hosting process's /health endpoint for details.",
  office:
    "The customer's server is waiting for a response from the office. Possible causes: the license file is missing, the license file was issued for a different hosting secret, or the server's data was restored from a backup.",
  access:
    "The hosted server can't start. Either the license has expired or been cancelled, or the customer has moved to its own servers.",
  failed: "The customer's server can't start. See the process's log for details.",
  stopping: 'The process is stopping.',
};

/** Takes one customer, runs its server, and releases it. No two calls of its asynchronous methods may overlap. */
export class ServerRunner {
  readonly #owner: Owner;
  readonly #parts: ServerRunnerParts;
  #running: Running | undefined;
  /** Whether a start was tried since the record was first read. */
  #hasTriedStart = false;

  constructor(owner: Owner, parts: ServerRunnerParts) {
    this.#owner = owner;
    this.#parts = parts;
  }

  get server(): CustomerServer | undefined {
    return this.#running?.server;
  }

  /** Starts the server unless it runs. Throws `NOT_READY` if it can't. */
  async requireServer(opened: Opened | undefined): Promise<CustomerServer> {
    const refusal = opened && (await this.start(opened, { kind: 'vendor' }));
    if (refusal !== undefined && refusal !== 'failed') throw this.#notTaken(refusal);
    if (this.#running === undefined)
      throw new LicError(
        'NOT_READY',
        `The server of ${this.#owner.label} can't start. See the process's log for details.`,
      );
    return this.#running.server;
  }

  /**
   * Stops the server, and takes the customer for `work`, which releases it. Afterwards the server may start
   * immediately.
   */
  async withTenure<Result>(work: (tenure: Tenure) => Promise<Result>): Promise<Result> {
    await this.stop();
    const tenure = await this.#take();
    if (typeof tenure === 'string') throw this.#notTaken(tenure);
    const result = await work(tenure);
    this.#owner.state.apply({ kind: 'repair' });
    return result;
  }

  #take(): Promise<Tenure | TakeRefusal> {
    return this.#parts.storage.take(this.#owner.label, {
      holdMs: () => this.#running?.server.longestHoldMs,
      onEnded: () => void this.#owner.lifecycle.run(() => this.#stopIfDeposed()),
    });
  }

  /** Starts the server if the state lets this caller wake it. A failure is noted, and leaves the server stopped. */
  async start(opened: Opened, caller: Caller): Promise<StartRefusal | undefined> {
    const { state } = this.#owner;
    const verdict = state.verdictFor(caller);
    if (verdict !== 'wake' && verdict !== 'office') return this.#refusalFor(caller);
    state.apply({ kind: 'wake' });
    const started = await this.#takeAndRun(opened, caller);
    if (typeof started === 'string') {
      state.apply({ kind: 'stop' });
      return started;
    }
    this.#running = started;
    state.apply({ kind: 'serve', moveId: started.moveId });
    this.#parts.counts.wakeUps++;
    opened.pulls.startPeriodic();
    return undefined;
  }

  #refusalFor(caller: Caller): StateRefusal | undefined {
    const verdict = this.#owner.state.verdictFor(caller);
    return verdict === 'serve' || verdict === 'wake' || verdict === 'restart' ? undefined : verdict;
  }

  async #takeAndRun(opened: Opened, caller: Caller): Promise<Running | StartRefusal> {
    const { pulls } = opened;
    const { runtime, storage } = this.#parts;
    // A process with the old secret must not take a customer back from one with the new secret, which has deposed it.
    // If this read fails, the one after the takeover decides.
    if (storage.sharing !== undefined && this.#hasTriedStart) await pulls.reread().catch(() => {});
    this.#hasTriedStart = true;
    const obstacle = this.#refusalFor(caller);
    if (obstacle !== undefined) return obstacle;
    const tenure = await this.#take().catch((error: unknown): TakeRefusal => {
      this.#owner.logger.warn('could not take over a customer', { why: errorMessage(error) });
      return 'unready';
    });
    if (typeof tenure === 'string') return tenure;

    let running: Running | undefined;
    try {
      if (storage.sharing !== undefined) await pulls.reread();
      const storedObstacle = this.#refusalFor(caller);
      if (storedObstacle !== undefined) {
        await tenure.release(undefined);
        return storedObstacle;
      }
      await noticeRemoval(storage, { label: this.#owner.label, tenure, nowMs: runtime.now() });
      running = await this.#run(opened, tenure);
      // Until the first connection nothing is granted, so a crash before this write may use the claim again.
      await pulls.spendFirstStart();
      await markServed(storage, this.#owner.label);
      return running;
    } catch (error) {
      const isDeposed = tenure.hasEnded;
      if (!isDeposed) this.noteFailure('server', error);
      await this.#stopOrNote(running?.server);
      await tenure.release(undefined);
      return isDeposed ? 'unready' : 'failed';
    }
  }

  async #run({ identity, pulls }: Opened, tenure: Tenure): Promise<Running> {
    const { runtime, storage, silence, secret, version, startServer } = this.#parts;
    const { label } = this.#owner;
    const { sale, start } = pulls.record;
    if (sale?.license === undefined)
      throw new LicError('NOT_READY', "The customer's license file is missing from the hosting storage.");
    const { lossNoticedAtMs, lossAgeMs, ledgerVersionMax } = tenure;
    const server = await startServer({
      runtime,
      identity,
      version,
      lossNoticedAtMs,
      ledgerVersionMax,
      presentLedgerVersionMax: () => tenure.ledgerVersionMax,
      keyIssuer: { label, checkOf: async (publicKey) => personalCheckOf(secret, label, publicKey) },
      storage: tenure.storage,
      logger: this.#owner.logger,
      vendorKeys: sale.vendorKeys,
      license: sale.license.text,
      isFirstStart: start?.isConfirmed === true && start.lossNoticedAtMs === lossNoticedAtMs,
      timeGaps: this.#parts.timeGaps,
      // A shared storage has dated the loss by a clock that is not this machine's.
      markAtLossMs: lossAgeMs === undefined ? this.#parts.markAtLossMs : runtime.now() - lossAgeMs,
      // In a shared storage, another process may have confirmed a heartbeat just before the takeover.
      silentSinceMs: storage.sharing === undefined ? silence.sinceMs : undefined,
      isMovingOut: sale.move !== undefined,
      beforeDenial: () => pulls.pull('denial').endedOrOverdue,
      onQueued: () => pulls.pullSoon('denial'),
      isLapsed: () => this.#owner.state.sale.name === 'lapsed',
      renewUrl: () => pulls.record.sale?.renewUrl,
      adminKey: sale.adminKey,
      beforeUnknownKey: () => pulls.pull('access').endedOrOverdue,
      // The office has to know who may move the customer out.
      onAdminsChanged: () => pulls.pullSoon('routine'),
      onIdle: () => this.#owner.onIdle(),
      onFailed: (error) => void this.#owner.lifecycle.run(() => this.#stopIfFailed(tenure, error)),
    });
    return { pulls, server, tenure, moveId: sale.move?.id, file: sale.license.file };
  }

  /** Closing the connections makes the clients look for the process that has the customer now. */
  async #stopIfDeposed(): Promise<void> {
    if (this.#running?.tenure.hasEnded !== true) return;
    this.#parts.counts.depositions++;
    await this.stop();
    this.#owner.onIdle();
  }

  async #stopIfFailed(tenure: Tenure, error: unknown): Promise<void> {
    if (this.#running?.tenure !== tenure || tenure.hasEnded) return;
    this.noteFailure('server', error);
    await this.stop();
    this.#owner.onIdle();
  }

  /** Stops a server that may serve nobody any more, not even the vendor. */
  async stopIfOutdated(): Promise<void> {
    if (this.#running === undefined || this.#owner.state.verdictFor({ kind: 'vendor' }) === 'serve') return;
    await this.stop();
    this.#owner.onIdle();
  }

  /** Stops the server, and releases the customer. Its sessions stay in the log. */
  async stop(): Promise<void> {
    const running = this.#running;
    if (running === undefined) return;
    this.#running = undefined;
    this.#owner.state.apply({ kind: 'stop' });
    running.pulls.stopPeriodic();
    // A server that is not idle may have a first request in flight, whose session its ledger does not show yet.
    const mayHaveSessions = !running.server.isIdle;
    await this.#stopOrNote(running.server);
    await running.tenure.release(mayHaveSessions);
    if (running.server.sessions > 0) this.#parts.silence.sinceMs = this.#parts.runtime.monotonic();
  }

  /** Never rejects, because a rejection that nobody awaits would end the process for all customers. */
  async #stopOrNote(server: CustomerServer | undefined): Promise<void> {
    try {
      await server?.stop();
    } catch (error) {
      this.noteFailure('server', error);
    }
  }

  /** Counts and logs a failure, after which the server rests. */
  noteFailure(kind: 'storage' | 'server', error: unknown): void {
    this.#owner.state.apply({ kind: 'fail', retryAtMs: this.#parts.runtime.monotonic() + hostingLimits.restMs });
    this.#parts.counts.failures.add(kind, 1);
    this.#owner.logger.error("a customer's server can't run", { err: error });
  }

  /** Gives a running server the record's file, if that is newer than its own. */
  async installLicense(opened: Opened): Promise<void> {
    const running = this.#running;
    const { sale } = opened.pulls.record;
    if (running === undefined || sale?.license === undefined || sale.license.file <= running.file) return;
    try {
      await running.server.installLicense(sale.license.text, sale.vendorKeys);
      running.file = sale.license.file;
    } catch (error) {
      this.#parts.counts.failures.add('license', 1);
      this.#owner.logger.error('a license file could not be installed; retrying at the next pull', { err: error });
    }
  }

  /** Gives a running server the record's key of the first administrator. */
  async installAdminKey({ pulls }: Opened): Promise<void> {
    const adminKey = pulls.record.sale?.adminKey;
    if (adminKey !== undefined) await this.server?.installAdminKey(adminKey);
  }

  /** Revokes overdue surplus grants, if the server has the file that the office has just confirmed. A move freezes all seats. */
  async revokeSurplus(confirmedFile: number): Promise<void> {
    const running = this.#running;
    if (running?.file === confirmedFile && running.moveId === undefined) await running.server.revokeSurplus?.();
  }

  #notTaken(refusal: StartRefusal): LicError {
    const why = startRefusalTexts[refusal];
    return new LicError(
      'NOT_READY',
      `The process can't take over the customer ${this.#owner.label} right now. ${why}`,
      {
        retryable: true,
      },
    );
  }
}

import {
  type Cause,
  type Connection,
  errorCode,
  errorMessage,
  LicError,
  type Timer,
  type Transport,
  type TroubleCode,
} from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import { isTransient, troubleCauseOf } from '@lic/runtime/internal/system-errors';
import { type RestartRequest, restartAsIs, type SupervisorHandle } from '../cluster/replica/restart-request.ts';
import { readServer, type ServerReadings } from '../observe/metrics/server-readings.ts';
import type { ServerOptions } from '../options/server-options.ts';
import type { ApiParts } from './api-backend.ts';
import { behaviourOf } from './composition/behaviour-of.ts';
import type { ComposedServer, ServerParts } from './composition/components.ts';
import { composeMember, composeServer } from './composition/compose.ts';
import { LocalLogBackend } from './log-backend/local-log-backend.ts';
import { SharedLogBackend } from './log-backend/shared-log-backend.ts';
import type { ServerInspection } from './public-interface.ts';

/** The pause before a server tries to join again after a disk failure or a transient error, ms. */
const retryJoinMs = 5_000;

/** One run of a server, from opening its log to closing it. It starts and stops the components in the right order. */
export class ServerRun {
  /** Resolves when this server has formed or found its triad. */
  readonly joined: Promise<void>;
  readonly #parts: ServerParts;
  readonly #server: ComposedServer;
  readonly #stopping = new AbortController();
  #settleJoined!: { readonly resolve: () => void; readonly reject: (error: unknown) => void };
  #isOpen = false;
  #retry: Timer | undefined;
  #ended: Promise<void> | undefined;

  /** `request`: what the server was restarted for, if it was. */
  constructor(
    options: ServerOptions,
    transports: readonly Transport[],
    supervisor: SupervisorHandle,
    request?: RestartRequest,
  ) {
    this.joined = new Promise((resolve, reject) => {
      this.#settleJoined = { resolve, reject };
    });
    this.joined.catch(() => {});
    const { runtime, timing } = options;
    const behaviour = behaviourOf(options);
    this.#parts = {
      options,
      transports,
      supervisor,
      behaviour,
      backend:
        options.store === undefined
          ? new SharedLogBackend(options, request, behaviour.recovery)
          : new LocalLogBackend(options),
      recovery: {
        joined: this.joined,
        restart: (next) => void runtime.setTimer(timing.roundMs, () => supervisor.restart(next)),
      },
    };
    this.#server = composeServer(this.#parts);
  }

  /** Whether another run follows this one, which ends or has ended. */
  get isRestarting(): boolean {
    return this.#server.status.ending?.isRestarting === true;
  }

  /** Opens the log, listens, and begins to join the triad. If that fails, it ends the run and throws. */
  async start(): Promise<void> {
    const { backend, supervisor } = this.#parts;
    const { license, roster, peers, clock, activeClock, alerts, addressCheck } = this.#server;
    try {
      const { license: initial, throughIndex } = await backend.open(license);
      license.initial = initial;
      roster.seeded(license.endpoints(initial.license), throughIndex);
      // From the first link on, a server that has formed names its triad.
      if (backend.instance !== null) peers.setInstance(backend.instance);
      this.#isOpen = true;
      await supervisor.open();
      for (const part of [peers, clock, activeClock, alerts, addressCheck]) part.start();
      this.#join().then(this.#settleJoined.resolve, (error: unknown) => this.#joinFailed(error));
    } catch (error) {
      await this.#end({ handover: false, isLast: false });
      throw error;
    }
  }

  /**
   * Takes over an accepted connection. This also works after the run has ended, so that `status` is answered until the
   * next run begins.
   */
  accept(connection: Connection): void {
    this.#server.hub.accept(connection);
  }

  /** For the HTTP plug-in. */
  get apiParts(): ApiParts {
    return this.#server;
  }

  async status(): Promise<StatusReport> {
    if (!this.#isOpen) throw new LicError('NOT_READY', 'The server has not been started.', { retryable: true });
    return this.#server.reports.report(true);
  }

  readings(): Promise<ServerReadings> {
    return readServer(this.#server);
  }

  inspect(): ServerInspection {
    const { ledger, status, member } = this.#server;
    return {
      ledger,
      consensus: status.consensus?.status() ?? null,
      state: status.view().state,
      isServedInQueue: member?.term.sessions?.isServedInQueue,
    };
  }

  /**
   * Transfers leadership if `handover` is set, then stops the components and closes the log. For a restart the server's
   * addresses stay open. Idempotent; never throws.
   */
  end({ handover, request }: { readonly handover: boolean; readonly request?: RestartRequest }): Promise<void> {
    this.#ended ??= this.#end({ handover, isLast: request === undefined, ...(request && { why: request.why }) });
    return this.#ended;
  }

  /** Reports why the next run has not begun yet. */
  noteTrouble(why: string, cause: Cause<TroubleCode>): void {
    const { status } = this.#server;
    if (status.ending !== undefined) status.ending = { ...status.ending, why, cause };
  }

  /** Ends the connections of clients that came after the end. */
  closeClients(): void {
    this.#server.hub.closeAll();
  }

  async #end(options: { readonly handover: boolean; readonly isLast: boolean; readonly why?: string }): Promise<void> {
    const { handover, isLast, why = 'this server is stopping' } = options;
    const { status, hub, member, usage, peers, clock, activeClock, alerts, addressCheck } = this.#server;
    this.#stopping.abort(new LicError('STOPPED', 'The server is stopping.'));
    if (handover) {
      // If this server is the leader, clients learn of the next leader as soon as it is chosen.
      const to = status.view().state === 'in-control' ? null : status.leaderHint();
      hub.broadcast({ t: 'moving', to, reason: why });
      await member?.timeKeeper.leave();
      await member?.failback.leave();
    }
    status.ending = { why, isRestarting: !isLast };
    this.#retry?.cancel();
    for (const part of [...(member?.tasks ?? []), clock, activeClock, alerts, addressCheck]) part.stop();
    if (isLast) await this.#parts.supervisor.close();
    hub.closeAll();
    await (member === undefined ? this.#parts.backend.close() : member.consensus.stop());
    await usage?.close();
    await alerts.close();
    await peers.stop();
  }

  /** Forms the triad, or finds the one that this server belongs to, and takes part in consensus. */
  async #join(): Promise<void> {
    const { context, status, license, roster, stateMachine } = this.#server;
    const joined = await this.#parts.backend.join({
      endpoints: roster.servers,
      licenseHash: license.initial.hash,
      signal: this.#stopping.signal,
      onWaiting: (reason, cause) => {
        status.waitingFor = reason;
        status.waitingCause = cause;
      },
      ...context,
    });
    status.waitingFor = null;
    status.waitingCause = undefined;
    license.logged(joined.formed.licenseHash);
    this.#stopping.signal.throwIfAborted();
    const member = composeMember(this.#server, joined, this.#parts);
    this.#server.member = member;
    status.consensus = member.consensus;
    for (const task of member.tasks) task.start?.();
    await member.consensus.start(stateMachine);
    // The only voter leads immediately, and must know by then that its own clock is enough (guarantee T1 Agreed time).
    roster.configured(member.consensus.status());
    status.changed();
  }

  #joinFailed(error: unknown): void {
    const { status, logger, runtime } = this.#server;
    this.#settleJoined.reject(error);
    if (this.#stopping.signal.aborted) return;
    const message = errorMessage(error);
    status.waitingFor = message;
    status.waitingCause =
      errorCode(error) === 'CONSENSUS_REFUSED' ? { code: 'SHARED_LOG_REFUSED' } : troubleCauseOf(error);
    status.failure = { code: errorCode(error), message };
    logger.error('this server could not join its triad', { err: error });
    if (errorCode(error) !== 'STORE_FAILED' && !isTransient(error)) return;
    // The server holds nothing yet that could be lost, so no operator is needed once the disk works again.
    const request = restartAsIs(`This server could not join its triad: ${message}`);
    this.#retry = runtime.setTimer(retryJoinMs, () => this.#parts.supervisor.restart(request));
  }
}

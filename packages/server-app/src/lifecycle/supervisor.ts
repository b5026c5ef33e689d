import { errorMessage, LicError, type Listener, type Logger, type Timer, type Transport } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import { backoffAfter } from '@lic/runtime/internal/async';
import { isTransient, troubleCauseOf } from '@lic/runtime/internal/system-errors';
import type { RestartRequest, SupervisorHandle } from '../cluster/replica/restart-request.ts';
import type { ServerReadings } from '../observe/metrics/server-readings.ts';
import { RefusingProxies } from '../observe/watchers/refusing-proxies.ts';
import { createTransports } from '../options/check-options.ts';
import type { ServerOptions } from '../options/server-options.ts';
import { createApiBackend } from './api-backend.ts';
import type { Server, ServerInspection } from './public-interface.ts';
import { ServerRun } from './run.ts';

/** The backoff before a failed start is repeated, ms. It doubles with each failure. */
const retryMs = { min: 500, max: 30_000 } as const;
/** How long the notice of a restart is reported, ms. */
const noticeMs = 3_600_000;

/**
 * The server that `createServer` returns. It keeps its addresses open while the server behind them is restarted, so
 * that a server can be repaired and recovered in its process. During a restart the stopped server still answers
 * `status`.
 */
export class ServerSupervisor implements Server {
  readonly joined: Promise<void>;
  readonly #options: ServerOptions;
  readonly #logger: Logger;
  readonly #transports: readonly Transport[];
  readonly #proxies: RefusingProxies;
  #settleJoined!: { readonly resolve: () => void; readonly reject: (error: unknown) => void };
  #listeners: readonly Listener[] = [];
  #hasOpened = false;
  /** The run that gets the connections. */
  #server: ServerRun;
  #restart: Promise<void> | undefined;
  #isOver = false;
  #wake: (() => void) | undefined;
  #stopped: Promise<void> | undefined;

  constructor(options: ServerOptions) {
    const { runtime, logger } = options;
    this.#options = options;
    this.#logger = logger;
    this.#proxies = new RefusingProxies(runtime, logger);
    this.#transports = createTransports(options);
    this.joined = new Promise((resolve, reject) => {
      this.#settleJoined = { resolve, reject };
    });
    // Callers may ignore it.
    this.joined.catch(() => {});
    this.#server = this.#makeServer();
  }

  get addresses(): readonly string[] {
    return this.#listeners.map((listener) => listener.address);
  }

  /**
   * Retries the start after a transient error, such as a full disk: if the process exited, it would only be started
   * again.
   */
  async start(): Promise<void> {
    for (let pauseMs: number = retryMs.min; ; pauseMs = backoffAfter(pauseMs, retryMs)) {
      try {
        await this.#server.start();
        return;
      } catch (error) {
        const isWaitedFor = isTransient(error) && this.#options.retriesStart !== false;
        if (isWaitedFor) {
          this.#logger.error('this server cannot start yet; retrying', { err: error, pauseMs });
          await this.#pause(pauseMs);
        }
        if (!isWaitedFor || this.#isOver) {
          // The caller gets the error, so the stop is not logged.
          this.#stopped ??= this.#end(false);
          await this.#stopped;
          throw error;
        }
        this.#server = this.#makeServer();
      }
    }
  }

  status(): Promise<StatusReport> {
    return this.#server.status();
  }

  readings(): Promise<ServerReadings> {
    return this.#server.readings();
  }

  inspect(): ServerInspection {
    return this.#server.inspect();
  }

  stop(options: { readonly handover?: boolean } = {}): Promise<void> {
    this.#stopped ??= this.#end(options.handover ?? true).then(() => this.#logger.info('stopped'));
    return this.#stopped;
  }

  async #end(handover: boolean): Promise<void> {
    this.#isOver = true;
    this.#wake?.();
    await this.#restart;
    await this.#server.end({ handover });
    await this.#close();
    await this.#options.hostLocks?.close();
  }

  #makeServer(request?: RestartRequest): ServerRun {
    const { runtime } = this.#options;
    const madeMs = runtime.monotonic();
    const supervisor: SupervisorHandle = {
      notices: () => [
        ...(request?.notice !== undefined && runtime.monotonic() - madeMs < noticeMs ? [request.notice] : []),
        ...this.#proxies.notices(),
      ],
      isCertificateRefused: () => this.#proxies.notices().length > 0,
      open: async () => {
        this.#server = server;
        if (this.#hasOpened) return;
        this.#hasOpened = true;
        await this.#open();
      },
      close: () => this.#close(),
      longestWaitMs: () => Math.max(0, ...this.#listeners.map((listener) => listener.longestWaitMs?.() ?? 0)),
      restart: (request) => {
        if (this.#isOver || this.#restart !== undefined || server !== this.#server) return;
        this.#restart = this.#replace(server, request).finally(() => {
          this.#restart = undefined;
        });
      },
    };
    const server = new ServerRun(this.#options, this.#transports, supervisor, request);
    server.joined.then(this.#settleJoined.resolve, (error: unknown) => {
      if (this.#isOver || !server.isRestarting) this.#settleJoined.reject(error);
    });
    return server;
  }

  async #open(): Promise<void> {
    const onConnection = (connection: Parameters<ServerRun['accept']>[0]): void => this.#server.accept(connection);
    const isSecondary = (): boolean => this.#server.inspect().state === 'standby';
    const { listen, acceptsPlain = false, runtime, logger, http } = this.#options;
    const onRequest = http?.({ runtime, logger, backend: createApiBackend(() => this.#server.apiParts) });
    const onCertificateRefused = (proxy: string): void => this.#proxies.refused(proxy);
    const hooks = { onConnection, onRequest, onCertificateRefused, isSecondary };
    for (const address of listen) {
      const scheme = address.split(':', 1)[0] ?? '';
      const transport = this.#transports.find((candidate) => candidate.schemes.includes(scheme));
      if (transport === undefined) {
        const known = this.#transports.flatMap(({ schemes }) => schemes).join(', ');
        throw new LicError(
          'LISTEN_FAILED',
          `No transport for the address ${JSON.stringify(address)}: expected one of ${known}.`,
        );
      }
      this.#listeners = [
        ...this.#listeners,
        await transport.listen(address, { ...hooks, acceptsPlain, expectsFloods: true }),
      ];
    }
    this.#logger.info('listening', { addresses: this.addresses });
  }

  async #close(): Promise<void> {
    await Promise.allSettled(this.#listeners.map((listener) => listener.close()));
  }

  /** Never rejects. */
  async #replace(last: ServerRun, request: RestartRequest): Promise<void> {
    const logger = this.#logger;
    logger.warn('restarting this server without restarting the process', { why: request.why });
    await last.end({ handover: true, request });
    let isPrepared = false;
    for (let pauseMs: number = retryMs.min; !this.#isOver; pauseMs = backoffAfter(pauseMs, retryMs)) {
      try {
        if (!isPrepared) await request.prepare();
        isPrepared = true;
        await this.#makeServer(request).start();
        last.closeClients();
        return;
      } catch (error) {
        logger.error('could not restart this server; retrying', { err: error, pauseMs });
        this.#server = last;
        last.noteTrouble(
          `${request.why} The restart failed and will be retried: ${errorMessage(error)}`,
          troubleCauseOf(error),
        );
      }
      await this.#pause(pauseMs);
    }
  }

  async #pause(ms: number): Promise<void> {
    let timer: Timer | undefined;
    await new Promise<void>((resolve) => {
      if (this.#isOver) resolve();
      this.#wake = resolve;
      timer = this.#options.runtime.setTimer(ms, resolve);
    });
    timer?.cancel();
    this.#wake = undefined;
  }
}

import type { AdminResult, ServerConnection } from '@lic/client';
import { askAdmin, connect, unwrapped } from '@lic/common/src/remote/requests.ts';
import type { Access, KnownServer } from '@lic/common/src/remote/server-list.ts';
import { isServerTooOld } from '@lic/common/src/remote/server-release.ts';
import { errorCode, errorMessage, isLicError, LicError, type Timer } from '@lic/interfaces';
import type { AdminRequest, StatusReport } from '@lic/protocol';
import { errorCodes, isPublicVerb, isQuery } from '@lic/protocol/internal';
import { runtime } from '@lic/runtime';
import { readerLimits } from '../../daemon/usage-process.ts';

/** After this long without an answer, the next server is tried. Queries that read the usage record get more time. */
const quickMs = 3_000;
/** An unused connection is closed after this long, because it would keep a hosted server awake. */
const idleMs = 5_000;
/** The least time between two questions to the vendor's service. */
const relocatePauseMs = 10_000;

/** What the vendor's service says about hosted seats. */
interface HostedSeats {
  /** Finds out where they are served now. */
  relocate(): Promise<{ readonly servers: readonly KnownServer[]; readonly access: Access }>;
  /** Why they are not served, while they are being moved. */
  pause(): LicError | undefined;
}

type Ask<Result> = (connection: ServerConnection, token: string | undefined) => Promise<Result>;

/**
 * Sends requests to whichever server of a triad answers. Servers are verified and requests are signed as in every other
 * command.
 */
export class TriadLink implements Disposable {
  /** The server that answered last comes first. */
  #servers: readonly KnownServer[];
  #access: Access;
  /** A connection carries one request at a time, since signed requests must not overtake each other. */
  readonly #idle = new Map<KnownServer, ServerConnection>();
  #idleTimer: Timer | undefined;
  readonly #hosted: HostedSeats | undefined;
  #relocateAtMs = Number.NEGATIVE_INFINITY;

  constructor(servers: readonly KnownServer[], access: Access, hosted?: HostedSeats) {
    this.#servers = servers;
    this.#access = access;
    this.#hosted = hosted;
  }

  async status(): Promise<StatusReport> {
    const report = await this.#read(quickMs, (connection, token) => connection.status({ token }));
    // Another server may have a quorum.
    if (!report.quorum) this.#servers = [...this.#servers.slice(1), ...this.#servers.slice(0, 1)];
    return report;
  }

  /**
   * A failed query is retried on the next server. Any other request is not retried once it may have been carried out.
   */
  async run(request: AdminRequest): Promise<AdminResult> {
    if (isQuery(request)) {
      const isQuick = isPublicVerb(request.verb) && request.verb !== 'history' && request.verb !== 'site';
      return this.#read(isQuick ? quickMs : readerLimits.ms, (connection, token) => connection.admin(request, token));
    }
    return askAdmin(this.#servers, this.#access, request).catch((error: unknown) => {
      throw forHttp(error);
    });
  }

  [Symbol.dispose](): void {
    this.#closeIdle();
  }

  #closeIdle(): void {
    this.#idleTimer?.cancel();
    for (const connection of this.#idle.values()) connection.close();
    this.#idle.clear();
  }

  async #read<Result>(timeoutMs: number, ask: Ask<Result>, mayRelocate = true): Promise<Result> {
    const errors: unknown[] = [];
    for (const server of this.#servers) {
      try {
        const result = await this.#ask(server, timeoutMs, ask);
        if (errors.length > 0) this.#servers = [server, ...this.#servers.filter((other) => other !== server)];
        return result;
      } catch (error) {
        errors.push(error);
      }
    }
    if (!errors.some(isAnswerOfServer)) {
      if (mayRelocate && (await this.#hasRelocated())) return this.#read(timeoutMs, ask, false);
      const pause = this.#hosted?.pause();
      if (pause !== undefined) throw forHttp(pause);
    }
    // A refusal is more helpful than a failed connection.
    const refusal = errors.find(isServerTooOld) ?? errors.find((error) => isLicError(error, 'REFUSED'));
    throw forHttp(unwrapped(refusal ?? errors[0]));
  }

  async #hasRelocated(): Promise<boolean> {
    if (this.#hosted === undefined || runtime.monotonic() < this.#relocateAtMs) return false;
    this.#relocateAtMs = runtime.monotonic() + relocatePauseMs;
    const { servers, access } = await this.#hosted.relocate();
    this.#closeIdle();
    this.#servers = servers;
    this.#access = access;
    return true;
  }

  async #ask<Result>(server: KnownServer, answerTimeoutMs: number, ask: Ask<Result>): Promise<Result> {
    const isKept = answerTimeoutMs === quickMs;
    const idle = isKept ? this.#idle.get(server) : undefined;
    if (idle !== undefined) this.#idle.delete(server);
    const connection = idle ?? (await connect(server, { ...this.#access, answerTimeoutMs }, quickMs));
    try {
      const result = await ask(connection, server.token);
      if (isKept && !this.#idle.has(server)) this.#idle.set(server, connection);
      this.#idleTimer?.cancel();
      this.#idleTimer = runtime.setTimer(idleMs, () => this.#closeIdle(), { keepAlive: false });
      return result;
    } finally {
      if (this.#idle.get(server) !== connection) connection.close();
    }
  }
}

/** Whether the right server has refused the request. After `ACCESS_REFUSED`, the vendor's service may have a new access. */
function isAnswerOfServer(error: unknown): boolean {
  return isLicError(error, 'REFUSED') && errorCode(unwrapped(error)) !== 'ACCESS_REFUSED';
}

/** Marks the error as retryable or not, according to its code. It is always retryable if no server has answered. */
function forHttp(error: unknown): LicError {
  const code = errorCode(error);
  const retryable = Object.entries(errorCodes).find(([known]) => known === code)?.[1].retryable ?? true;
  return new LicError(code, errorMessage(error), { retryable, details: isLicError(error) ? error.details : {} });
}

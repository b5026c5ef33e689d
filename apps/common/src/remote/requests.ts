import { type AdminResult, connectTo, type ServerConnection } from '@lic/client';
import { errorCode, errorMessage, isLicError, LicError } from '@lic/interfaces';
import type { AdminRequest, StatusReport } from '@lic/protocol';
import { administrationAgent, roleFor } from '@lic/protocol/internal';
import { CheckedConnection } from './checked-connection.ts';
import { throwWithLapse } from './lapse-note.ts';
import type { Access, KnownServer } from './server-list.ts';
import { handshakeError, isServerTooOld } from './server-release.ts';

/** The timeout for connecting and receiving the welcome. */
const connectMs = 2_000;
/** The same for hosted seats, whose welcome waits until the customer's server has woken. */
const hostedConnectMs = 10_000;
/**
 * The timeout for an answer. An admin request may wait for a quorum, a leadership transfer, or the license checks of
 * all servers.
 */
const adminTimeoutMs = 15_000;

/** A connection for requests without a session. `timeoutMs` does not apply to hosted seats. */
export async function connect(server: KnownServer, access: Access, timeoutMs = connectMs): Promise<CheckedConnection> {
  const route = { address: server.address, isHosted: access.access !== undefined };
  const connection = await connectTo(server.address, {
    answerTimeoutMs: adminTimeoutMs,
    ...access,
    connectTimeoutMs: route.isHosted ? hostedConnectMs : timeoutMs,
    agent: administrationAgent,
  }).catch((error: unknown) => throwWithLapse(handshakeError(error, route)));
  return new CheckedConnection(connection, route);
}

/** The report of a server, or the error. */
export type StatusAnswer =
  | {
      readonly server: KnownServer;
      readonly report: StatusReport;
      readonly isFull: boolean;
      /** The texts of the server's licenses, if it has sent them. */
      readonly license?: string | undefined;
      /** The server that has answered, according to its welcome. An address alone does not tell. */
      readonly from?: { readonly name: string; readonly rank: number };
    }
  | { readonly server: KnownServer; readonly error: unknown };

/** Requests the reports of all servers simultaneously. */
export function askStatus(servers: readonly KnownServer[], access: Access): Promise<readonly StatusAnswer[]> {
  return Promise.all(
    servers.map(async (server): Promise<StatusAnswer> => {
      try {
        await using connection = await connect(server, access);
        const { license, server: from } = connection.welcome;
        return { server, license, from, ...(await reportOf(connection, server.token)) };
      } catch (error) {
        return { server, error };
      }
    }),
  );
}

/** Requests reports repeatedly over the same connections, since each new one costs signatures on both sides. */
export class StatusWatch implements Disposable {
  readonly #servers: readonly KnownServer[];
  readonly #access: Access;
  readonly #connections = new Map<KnownServer, ServerConnection>();

  constructor(servers: readonly KnownServer[], access: Access) {
    this.#servers = servers;
    this.#access = access;
  }

  ask(): Promise<readonly StatusAnswer[]> {
    return Promise.all(this.#servers.map((server) => this.#askOne(server)));
  }

  [Symbol.dispose](): void {
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
  }

  async #askOne(server: KnownServer): Promise<StatusAnswer> {
    try {
      const connection = this.#connections.get(server) ?? (await connect(server, this.#access));
      this.#connections.set(server, connection);
      return { server, ...(await reportOf(connection, server.token)) };
    } catch (error) {
      this.#connections.get(server)?.close();
      this.#connections.delete(server);
      return { server, error };
    }
  }
}

/** Falls back to the public report if the token belongs to another server. */
async function reportOf(connection: ServerConnection, token: string | undefined) {
  if (token === undefined) return { report: await connection.status(), isFull: false };
  try {
    return { report: await connection.status({ token }), isFull: true };
  } catch (error) {
    if (!isTokenRefused(error)) throw error;
    return { report: await connection.status(), isFull: false };
  }
}

/** The answer of a server that has sent its report. */
export type Answered = Extract<StatusAnswer, { report: unknown }>;

const isFromLeader = ({ from, report }: Answered): boolean => from?.rank === report.inControl;

/**
 * Picks the answer with the best report. Reports with a quorum are all up to date, so among them one with user and host
 * names is preferred, and then the leader's own: a standby drops the fields that its release doesn't know, and its
 * pages may lag. Without a quorum, the report with the highest term and index wins.
 *
 * @throws as {@link checkReleases} does.
 */
export function bestAnswer(answers: readonly StatusAnswer[]): Answered | undefined {
  checkReleases(answers);
  const given = answers.filter((answer) => 'report' in answer);
  const [best] = given.sort(
    (a, b) =>
      Number(b.report.quorum) - Number(a.report.quorum) ||
      (a.report.quorum ? Number(b.isFull) - Number(a.isFull) : 0) ||
      b.report.term - a.report.term ||
      Number(isFromLeader(b)) - Number(isFromLeader(a)) ||
      (b.report.hashIndex ?? 0) - (a.report.hashIndex ?? 0) ||
      Number(b.isFull) - Number(a.isFull),
  );
  return best;
}

/** The report of the {@link bestAnswer}. */
export function bestReport(answers: readonly StatusAnswer[]): StatusReport | undefined {
  return bestAnswer(answers)?.report;
}

/** Throws `SERVER_TOO_OLD` if a server is too old and no report has a quorum, because the older servers may have one. */
export function checkReleases(answers: readonly StatusAnswer[]): void {
  if (answers.some((answer) => 'report' in answer && answer.report.quorum)) return;
  const tooOld = answers.flatMap((answer) => ('error' in answer ? [answer.error] : [])).find(isServerTooOld);
  if (tooOld !== undefined) throw tooOld;
}

/**
 * Sends an admin request to the first server that accepts it. Throws `UNAUTHORIZED` if no token is accepted, and
 * otherwise the most informative error. If the request may have taken effect although no answer arrived, the error says
 * so: see {@link isOutcomeUnknown}. Aborting `signal` ends the wait with the signal's reason.
 */
export async function askAdmin(
  servers: readonly KnownServer[],
  access: Access,
  request: AdminRequest,
  signal?: AbortSignal,
): Promise<AdminResult> {
  const refusals: unknown[] = [];
  const unreached: unknown[] = [];
  for (const server of servers.filter(({ token }) => token !== undefined)) {
    const attempt = await tryAdmin(server, access, request, signal);
    if ('result' in attempt) return attempt.result;
    const { isSent, error } = attempt;
    // A request that a server may have started is never sent to another: it could transfer leadership twice.
    if (isSent && !isRefusedBeforeStart(error)) throw afterSending(request, error);
    (isSent ? refusals : unreached).unshift(error);
    if (signal?.aborted === true) throw new LicError('INTERRUPTED', 'Interrupted. Nothing has changed.');
  }
  // A server's admin token is always refused by the other servers. That error is less informative than any other
  // refusal, but more so than a failed connection.
  const informative = refusals.filter((error) => refusalCode(error) !== 'UNAUTHORIZED');
  const tooOld = unreached.filter(isServerTooOld);
  throw unwrapped([...tooOld, ...informative, ...refusals, ...unreached, tokenMissing()][0], access);
}

/** Whether this error of {@link askAdmin} leaves open whether the request was carried out. */
export function isOutcomeUnknown(error: unknown): error is LicError {
  return isLicError(error) && error.details['outcome'] === 'unknown';
}

/** Error codes, and reasons of `ADMIN_FAILED`, that leave open whether the command is in the log. */
const undecided: ReadonlySet<unknown> = new Set(['UNKNOWN', 'INTERNAL', 'PEER_TIMEOUT', 'PEER_UNREACHABLE']);

/** The error to report for a request that a server has received, or may have received. */
function afterSending(request: AdminRequest, cause: unknown): unknown {
  const error = unwrapped(cause);
  const code = errorCode(error);
  const details = isLicError(error) ? error.details : {};
  const isRefused = refusalCode(cause) !== undefined && !undecided.has(code) && !undecided.has(details['reason']);
  const onlyReads = roleFor(request.verb) === 'viewer' || ('dryRun' in request && request.dryRun === true);
  if (isRefused || onlyReads) return error;
  // A server's own advice for `UNKNOWN` is meant for clients with a session.
  const why = refusalCode(cause) === 'UNKNOWN' ? 'The leader could not confirm the change.' : errorMessage(error);
  const message = `${why.replace(/\.?$/, '.')} The command may have been applied. Check before you retry.`;
  return new LicError(code, message, { cause, details: { ...details, outcome: 'unknown' } });
}

/** The error when no token is known for any server. */
export function tokenMissing(): LicError {
  return new LicError(
    'UNAUTHORIZED',
    "This command requires an administrator's secret or the server's admin token (admin.token in its data directory). Use --token-file FILE, LIC_ADMIN_TOKEN, or --dir DIR for a triad on this machine. If your site has sign-in, run `lic login`. For hosted seats, run `lic login --activation URL`.",
  );
}

type Attempt = { readonly isSent: boolean; readonly error: unknown };

/** Separate from the loop, since a compiled `await using` in a loop keeps the error of the previous round. */
async function tryAdmin(
  server: KnownServer,
  access: Access,
  request: AdminRequest,
  signal: AbortSignal | undefined,
): Promise<Attempt | { readonly result: AdminResult }> {
  let isSent = false;
  const settled = new AbortController();
  try {
    await using connection = await connect(server, access);
    await connection.checkReleaseFor(request);
    signal?.throwIfAborted();
    isSent = true;
    const aborted = new Promise<never>((_, reject) =>
      signal?.addEventListener('abort', () => reject(signal.reason as Error), { signal: settled.signal }),
    );
    return { result: await Promise.race([connection.admin(request, server.token ?? ''), aborted]) };
  } catch (error) {
    return { isSent, error };
  } finally {
    settled.abort();
  }
}

/** Codes of refusals that occur before a request has any effect, so that another server may be tried. */
const refusedBeforeStart: ReadonlySet<string> = new Set([
  'UNAUTHORIZED',
  'NOT_READY',
  'NOT_IN_CONTROL',
  'NO_QUORUM',
  'BUSY',
]);

function isRefusedBeforeStart(error: unknown): boolean {
  // Without a boot id, `lic recover SERVER --keep` is for that server alone.
  const isForAnother = isLicError(error, 'REFUSED') && error.details['reason'] === 'BOOT_ID_NEEDED';
  const isTooNew = isUnknownVerb(error) || isUnknownField(error);
  return refusedBeforeStart.has(refusalCode(error) ?? '') || isTooNew || isForAnother;
}

/** The server's code if it refused; undefined if it was not reached. */
function refusalCode(error: unknown): string | undefined {
  const code = isLicError(error, 'REFUSED') ? error.details['code'] : undefined;
  return typeof code === 'string' ? code : undefined;
}

/** Whether a server has refused a token. After many failed attempts from this address, its answer is `BUSY`. */
export function isTokenRefused(error: unknown): boolean {
  return refusalCode(error) === 'UNAUTHORIZED' || refusalCode(error) === 'BUSY';
}

function isUnknownVerb(error: unknown): boolean {
  return malformedPath(error) === 'request.verb';
}

/** Whether a server has refused a request for a field that its release does not know. */
export function isUnknownField(error: unknown): boolean {
  return malformedPath(error) === 'request';
}

function malformedPath(error: unknown): unknown {
  const isMalformed = isLicError(error) && (refusalCode(error) ?? error.code) === 'BAD_MESSAGE';
  return isMalformed ? error.details['path'] : undefined;
}

/** Converts a `REFUSED` error to an error with the server's own code. */
export function unwrapped(error: unknown, { access }: Pick<Access, 'access'> = {}): unknown {
  const code = refusalCode(error);
  if (code === undefined || !isLicError(error)) return error;
  const { code: _, ...details } = error.details;
  const advice =
    access === undefined ? 'Update all servers first.' : 'Try again once your vendor has upgraded its hosting service.';
  const message = isUnknownVerb(error)
    ? `The server runs an older version, which does not support this command. ${advice}`
    : error.message;
  return new LicError(code, message, { cause: error, details });
}

/** An error in a report: its message and its code. */
export function describeFailure(error: unknown): string {
  return `${errorMessage(error)} (${errorCode(error)})`;
}

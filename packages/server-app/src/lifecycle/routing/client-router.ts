import { errorCode, errorMessage, isLicError, LicError } from '@lic/interfaces';
import type { AdminMessage, ClientMessage, ErrorCode } from '@lic/protocol';
import {
  errorCodes,
  type HelloMessage,
  isQuery,
  isSignInRequest,
  maySend,
  type RecoveryRequest,
  type StatusMessage,
} from '@lic/protocol/internal';
import type { Administrators } from '../../admin/access/administrators.ts';
import type { LocalActions } from '../../admin/audit/local-actions.ts';
import type { QueryService } from '../../admin/queries/query-service.ts';
import type { RecoveryService } from '../../admin/recovery/recovery-service.ts';
import type { SignInService } from '../../admin/sign-in/sign-in-service.ts';
import type { AdminService } from '../../admin/verbs/admin-service.ts';
import { type AdminOutcome, isRecoveryRequest } from '../../admin/verbs/verbs.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { ClientDetour } from '../../cluster/rivals/client-detour.ts';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import { consensusErrorReply, errorReply, wrongToken } from '../../edge/clients/refusals.ts';
import type { Relays } from '../../edge/relay/relays.ts';
import type { StatusService } from '../../observe/status/status-service.ts';
import type { AdminHooks } from '../../options/admin-hooks.ts';
import type { SessionService } from '../../sessions/session-service.ts';
import type { UsageRecorder } from '../../usage/usage-recorder.ts';
import { ReportSender } from './report-sender.ts';

export interface ClientRouterParts extends Pick<ServerContext, 'runtime' | 'logger' | 'status' | 'signerGuard'> {
  readonly administrators: Pick<Administrators, 'check'>;
  readonly localActions: Pick<LocalActions, 'add' | 'keepForNextRun'>;
  readonly queries: Pick<QueryService, 'run'>;
  readonly signIns: Pick<SignInService, 'run'>;
  readonly reports: StatusService;
  /** Returns the session service, or undefined while this server serves no sessions. */
  readonly sessions: () => SessionService | undefined;
  /** Returns the admin service, or undefined until the server has joined its triad. */
  readonly admin: () => AdminService | undefined;
  readonly recovery: RecoveryService;
  /** The usage recorder; undefined if no usage record is kept. */
  readonly usage: Pick<UsageRecorder, 'read'> | undefined;
  readonly relays: Pick<Relays, 'pass'>;
  readonly detour: Pick<ClientDetour, 'refuses' | 'defersSession'>;
  readonly nextQuerySlice?: AdminHooks['nextQuerySlice'];
}

/** The receiver of a verb's answer: a client, or a caller of the HTTP plug-in. */
type RequesterLink = Pick<ClientLink, 'remote' | 'address' | 'send'>;
type Request = Exclude<ClientMessage, HelloMessage>;
/** A message that only a leader answers. */
type SessionRequest = Exclude<Request, { t: 'status' | 'admin' | 'processesEnded' }>;
type Handlers<Message extends { readonly t: string }, Server> = {
  readonly [Type in Message['t']]: (
    server: Server,
    link: ClientLink,
    message: Extract<Message, { t: Type }>,
  ) => Promise<void>;
};

/** The handler of each message of a session at the leader, except `resume`. */
const sessionHandlers: Handlers<Exclude<SessionRequest, { t: 'resume' }>, SessionService> = {
  heartbeat: (sessions, link, message) => sessions.heartbeat(link, message),
  checkout: (sessions, link, message) => sessions.request(link, message),
  borrow: (sessions, link, message) => sessions.request(link, message),
  consume: (sessions, link, message) => sessions.request(link, message),
  cancel: (sessions, link, message) => sessions.request(link, message),
  checkin: (sessions, link, message) => sessions.request(link, message),
  acknowledge: (sessions, link, message) => sessions.request(link, message),
  goodbye: (sessions, link, message) => sessions.request(link, message),
  return: (sessions, link, message) => sessions.borrowRequests.answer(link, message),
  present: (sessions, link, message) => sessions.borrowRequests.answer(link, message),
};

/** The messages whose answer may give seats or units to the client. */
const mayGrant: ReadonlySet<Request['t']> = new Set(['checkout', 'borrow', 'consume', 'resume']);

/**
 * Passes each message of a greeted client to the service that answers it. If no service does, it sends the client the
 * reason.
 */
export class ClientRouter {
  readonly #parts: ClientRouterParts;
  readonly #reports: ReportSender;

  constructor(parts: ClientRouterParts) {
    this.#parts = parts;
    this.#reports = new ReportSender(parts.runtime, parts.reports, parts.nextQuerySlice);
  }

  /**
   * Routes a message, and resolves once it is answered. Returns undefined for heartbeats, which don't count as requests
   * in flight: all of them wait for the same round.
   */
  receive(link: ClientLink, message: Request): Promise<void> | undefined {
    const answered = this.#answer(link, message)?.catch((error: unknown) => this.#fail(link, message, error));
    return message.t === 'heartbeat' ? undefined : answered;
  }

  #answer(link: ClientLink, message: Request): Promise<void> | undefined {
    if (message.t === 'status') return this.#sendStatus(link, message);
    if (message.t === 'admin') return this.#runAdmin(link, message);
    if (message.t === 'processesEnded') return this.#passAnswer(link, message);
    if (mayGrant.has(message.t) && !this.#parts.signerGuard.admits(link)) return undefined;
    const sessions = this.#parts.sessions();
    if (sessions !== undefined) {
      const { detour } = this.#parts;
      if (detour.refuses(link, message)) return undefined;
      if (message.t === 'resume') return sessions.resume(link, message, () => detour.defersSession(link, message));
      const handle = sessionHandlers[message.t] as Handlers<{ t: string }, SessionService>[string];
      return handle(sessions, link, message);
    }
    if (this.#parts.relays.pass(link, message)) return undefined;
    if (message.t === 'heartbeat') this.#refuseHeartbeat(link, message.number);
    else this.#refuse(link, message.id);
    return undefined;
  }

  /** An answer of the client gets no answer itself, not even a refusal. */
  #passAnswer(link: ClientLink, message: Extract<Request, { t: 'processesEnded' }>): undefined {
    const sessions = this.#parts.sessions();
    if (sessions === undefined) this.#parts.relays.pass(link, message);
    else sessions.processesEnded(link, message);
    return undefined;
  }

  /** An unexpected error is a bug. It fails one request, and the server goes on. */
  #fail(link: ClientLink, message: Request, error: unknown): void {
    this.#parts.logger.error('could not reply to a message', { remote: link.remote, t: message.t, err: error });
    const id = 'id' in message ? { id: message.id } : {};
    link.send(errorReply('INTERNAL', `The request failed: ${errorMessage(error)}`, id));
  }

  #refuseHeartbeat(link: ClientLink, number: number): void {
    const { status } = this.#parts;
    const { state, isStopping } = status.view();
    const code = state === 'isolated' && isStopping !== true ? 'NO_QUORUM' : 'NOT_IN_CONTROL';
    link.send({ t: 'heartbeatRefused', number, code, control: status.leaderHint() });
  }

  /** Sends the client the reason why this server serves no sessions now. */
  #refuse(link: RequesterLink, id: number): void {
    const { status } = this.#parts;
    const { state, trouble, isStopping } = status.view();
    const control = status.leaderHint();
    if (isStopping === true) {
      link.send(errorReply('NOT_READY', 'This server is stopping. Try another server.', { id }));
      return;
    }
    if (state === 'isolated' || state === 'standby' || state === 'candidate') {
      link.send(consensusErrorReply({ code: state === 'isolated' ? 'NO_QUORUM' : 'NOT_IN_CONTROL' }, id, control));
      return;
    }
    const what = state === 'in-control' ? 'is about to serve' : `is ${state}`;
    const why = trouble === null ? '' : `: ${trouble.replace(/\.$/, '')}`;
    link.send(errorReply('NOT_READY', `This server ${what}${why}.`, { id, control }));
  }

  async #sendStatus(link: ClientLink, message: StatusMessage): Promise<void> {
    const { id, proof } = message;
    const isFull = proof !== undefined;
    if (isFull && (await this.#senderOf(link, message)) === undefined) return;
    try {
      await this.#reports.send(link, id, isFull);
    } catch (error) {
      if (!isLicError(error, 'NOT_READY')) throw error;
      link.send(errorReply('NOT_READY', error.message, { id }));
    }
  }

  async #runAdmin(link: ClientLink, message: AdminMessage): Promise<void> {
    const isAnonymous = message.proof === undefined && maySend(null, message.request.verb);
    const by = isAnonymous ? undefined : await this.#senderOf(link, message);
    if (isAnonymous || by !== undefined) await this.carryOut(link, message, by);
  }

  /**
   * Carries out a verb whose sender has permission for it, and sends the answer. `by` is the sender as
   * `Administrators.check` names it, or undefined for a public query or a sign-in.
   */
  async carryOut(
    link: RequesterLink,
    { id, request }: Pick<AdminMessage, 'id' | 'request'>,
    by: string | undefined,
  ): Promise<void> {
    const admin = this.#parts.admin();
    if (isQuery(request))
      await this.#run(link, id, request.verb, () => this.#parts.queries.run(request, link.address, by));
    else if (isSignInRequest(request))
      await this.#run(link, id, request.verb, () => this.#parts.signIns.run(request, link.address));
    else if (by === undefined) link.send(errorReply('UNAUTHORIZED', wrongToken, { id }));
    else if (request.verb === 'usage') await this.#run(link, id, request.verb, () => this.#readUsage(request.from));
    else if (isRecoveryRequest(request)) await this.#run(link, id, request.verb, () => this.#recover(request, by));
    else if (admin === undefined) this.#refuse(link, id);
    else await this.#run(link, id, request.verb, () => admin.run(request, by));
  }

  async #recover(request: RecoveryRequest, by: string): Promise<AdminOutcome> {
    const { localActions, recovery } = this.#parts;
    if (request.verb === 'rejoin') return recovery.rejoin(request, () => localActions.keepForNextRun(request, by));
    await localActions.add(request, by);
    return recovery.run(request);
  }

  /** Reads the record of the asked server, since all servers have the same record. */
  async #readUsage(from = 1): Promise<AdminOutcome> {
    const { usage } = this.#parts;
    if (usage === undefined) throw new LicError('NO_USAGE_RECORD', 'This server does not keep a usage record.');
    const page = await usage.read(from);
    const last = from + page.lines.length - 1;
    const message =
      page.lines.length > 0
        ? `Records ${from} to ${last} of ${page.records}.`
        : `Record ${from} does not exist on this server. The available records are ${page.first} to ${page.records}.`;
    return { message, result: { ...page } };
  }

  async #run(link: RequesterLink, id: number, verb: string, carryOut: () => Promise<AdminOutcome>): Promise<void> {
    // An open console sends queries all day, and anybody may ask for a sign-in.
    if (!isQuery({ verb }) && !isSignInRequest({ verb }))
      this.#parts.logger.info('an admin request', { remote: link.remote, verb });
    try {
      await this.#parts.nextQuerySlice?.();
      const { message, result } = await carryOut();
      // Encoding a large answer is work too.
      await this.#parts.nextQuerySlice?.();
      link.send({ t: 'adminAnswer', id, message, result });
    } catch (error) {
      const code = errorCode(error);
      const details = isLicError(error) ? error.details : {};
      if (code in errorCodes)
        link.send(errorReply(code as ErrorCode, errorMessage(error), { id, details: { ...details } }));
      else link.send(errorReply('ADMIN_FAILED', errorMessage(error), { id, details: { reason: code, ...details } }));
    }
  }

  /** Returns the administrator who has sent the message. If there is none, it refuses the message. */
  async #senderOf(link: ClientLink, message: AdminMessage | StatusMessage): Promise<string | undefined> {
    try {
      return await this.#parts.administrators.check(link, message);
    } catch (error) {
      if (!isLicError(error) || !(error.code in errorCodes)) throw error;
      link.send(errorReply(error.code as ErrorCode, error.message, { id: message.id }));
      return undefined;
    }
  }
}

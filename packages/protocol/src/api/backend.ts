import type { Connection, HttpHandler, Logger, RequestedHost, Runtime } from '@lic/interfaces';
import type { AdminRequest } from '../client-messages.ts';
import type { ServerState, StatusReport } from '../values.ts';
import type { Caller } from './rows.ts';

/** A server's own health, known without asking another server. */
export interface ServerHealth {
  readonly server: string;
  readonly state: ServerState;
  /** False while the server is stopping, and while it is out of service until an operator intervenes. */
  readonly isHealthy: boolean;
  /** The server serves clients, or could vote and acknowledge now. */
  readonly isReady: boolean;
  /** The server serves clients. Default: it is ready and in control. */
  readonly isServing?: boolean;
}

/** The queries and verbs of one caller. Its methods reject with `LicError`s whose codes are those of the protocol. */
export interface ApiAccess {
  readonly caller: Caller;
  /** Stands for the caller's server, if the backend has several. Only callers of one server share an event stream. */
  readonly server?: object;
  /** False once the caller's role has expired or was revoked, or the server has stopped. */
  isValid(): boolean;
  /** Reports that a request was refused because of the caller's role, for the audit trail. */
  noteForbidden?(verb: AdminRequest['verb']): void;
  /** Returns the status report. Concurrent callers who may see the same fields get the same object. */
  status(): Promise<StatusReport>;
  run(request: AdminRequest): Promise<{ readonly message: string; readonly result: Readonly<Record<string, unknown>> }>;
}

/** A server, as an HTTP plug-in sees it. */
export interface ApiBackend {
  health(): Promise<ServerHealth>;
  /** The addresses of all servers of the triad. */
  addresses(): readonly string[];
  /** The permissions of a request with this `Origin` header, or without one, to the host that it has asked for. */
  rightOfPage(origin: string | undefined, requested?: RequestedHost): 'none' | 'read' | 'administer';
  /** Tells a refused caller how to allow this origin. Default: by the key `origins` of the configuration. */
  readonly howToAllow?: (origin: string) => string;
  /**
   * Authenticates a caller from this IP address. Rejects with `UNAUTHORIZED` for a wrong secret, or with `BUSY` after
   * many wrong secrets. A backend with several servers chooses one by the connection's `tlsName`, and may count
   * the `request` against a limit of that server until it is released.
   */
  access(address: string, secret: string | undefined, tlsName?: string, request?: object): Promise<ApiAccess>;
  /** Called when all work for a request has ended, which may be later than the end of its connection. */
  release?(request: object): void;
  /**
   * Accepts a connection like that of any client, and sets its receiver immediately. Its address has the scheme `http`
   * or `https`, which means that the session outlives the connection. Absent: no seats are served here.
   */
  readonly accept?: (connection: Connection) => void;
  /**
   * Counts an answer as unread until the returned function is called. Calls `abort` if the client has to be
   * disconnected for it.
   */
  countUnread(bytes: number, abort: () => void): () => void;
}

/** Makes the handler of the HTTP requests that come to a server's addresses. */
export type HttpApiFactory = (context: {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly backend: ApiBackend;
}) => HttpHandler;

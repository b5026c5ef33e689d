import type { Runtime, TransportFactory } from '@lic/interfaces';
import type { AdminRequest, ClientMessage, ErrorMessage, StatusReport, WelcomeMessage } from '@lic/protocol';
import { policyTimeMs, type ServerMessage } from '@lic/protocol/internal';
import { runtime as platformRuntime } from '@lic/runtime';
import { setAnswerTimeout } from '@lic/runtime/internal/blocked-time';
import { unlessAborted } from '../calls/aborts.ts';
import type { AdminResult } from '../client-interface.ts';
import { ClientError } from '../errors/errors.ts';
import { checkAccess, checkSignal } from '../options/arguments.ts';
import { checkedLogger } from '../options/client-logger.ts';
import {
  type AbortOptions,
  agentDefault,
  type ClientLogger,
  type ClientOptions,
  connectTimeoutMsDefault,
  type StatusOptions,
  type TrustOptions,
} from '../options/options.ts';
import { checkedRevoked } from '../options/revoked.ts';
import { chooseTransports } from '../options/transport-choice.ts';
import { checkedTrust } from '../options/vendor-keys.ts';
import { openConnection } from './handshake.ts';
import { trustIn } from './trust.ts';

/** Options of {@link connectTo}. */
export type ConnectOptions = TrustOptions & {
  /** The transports to connect with, such as `[tls()]`. One of them must serve the address's scheme. */
  readonly transports: readonly TransportFactory[];
  /** The logger for diagnostics. Default: nothing is logged. */
  readonly logger?: ClientLogger;
  /** The clocks, timers and randomness to use, for tests on virtual time. Default: the platform's. */
  readonly runtime?: Runtime;
  /** The timeout for connecting and the handshake together, in milliseconds. Default: 5 000. */
  readonly connectTimeoutMs?: number;
  /** The timeout for each answer, in milliseconds. Default: 10 000. */
  readonly answerTimeoutMs?: number;
  /** The name and version of your tool, for the server's log. Default: `@lic/client`. */
  readonly agent?: string;
  /** The `access` of a hosted record, as for {@link createClient}. Default: none. */
  readonly access?: ClientOptions['access'];
  /** A signal that cancels connecting. It has no effect once the connection is open. */
  readonly signal?: AbortSignal;
};

/** A connection to one server, for status and administration. It has no session. */
export interface ServerConnection extends AsyncDisposable {
  /** The server's first message, with its name, its state and the other servers' addresses. */
  readonly welcome: WelcomeMessage;
  /** Fetches the status report. With the server's admin token, users and hosts are not masked. */
  status(options?: StatusOptions): Promise<StatusReport>;
  /** Sends an administrative request, as {@link Client.admin} does. Some queries need no token. */
  admin(request: AdminRequest, token?: string, options?: AbortOptions): Promise<AdminResult>;
  /** Closes the connection. Further calls do nothing. */
  close(): void;
}

const answerTimeoutMsDefault = 10_000;

interface Waiting {
  resolve(message: ServerMessage): void;
  reject(error: ClientError): void;
}

/**
 * Connects to one specific server, for status and administration.
 *
 * The connection takes no seats and does not fail over. Its requests reject with `REFUSED` (the server's code is in
 * `details.code`), `TIMEOUT` or `UNKNOWN`.
 *
 * @throws `INVALID_ARGUMENT`, `SERVER_NOT_TRUSTED`, `PROTOCOL_UNSUPPORTED`, `TIMEOUT`, `HANDSHAKE_FAILED`,
 * `ACCESS_REFUSED`, or a connection error of the transport, such as `DIAL_REFUSED`.
 */
export async function connectTo(address: string, options: ConnectOptions): Promise<ServerConnection> {
  const { runtime = platformRuntime } = options;
  checkAccess(options.access);
  const logger = checkedLogger(options.logger);
  const { transportFor } = chooseTransports(options.transports, { runtime, logger });
  const opened = await openConnection(address, {
    runtime,
    transport: transportFor(address),
    trust: trustIn(checkedTrust(options), checkedRevoked(options.revoked)),
    agent: options.agent ?? agentDefault,
    access: options.access,
    timeoutMs: options.connectTimeoutMs ?? connectTimeoutMsDefault,
    keepAlive: true,
    signal: options.signal ?? new AbortController().signal,
  });
  const { connection, welcome } = opened;
  const answerTimeoutMs = options.answerTimeoutMs ?? answerTimeoutMsDefault;
  const waiting = new Map<number, Waiting>();
  let nextId = 1;

  connection.onClose(({ message }) => {
    for (const { reject } of waiting.values()) {
      reject(new ClientError('UNKNOWN', `The connection to ${address} closed before the response: ${message}`));
    }
    waiting.clear();
  });
  opened.receive((message) => {
    if (!('id' in message) || message.id === undefined) {
      // The server could not read the id of the request.
      if (message.t !== 'error') return;
      for (const asked of waiting.values()) asked.reject(refusalOf(message));
      waiting.clear();
      return;
    }
    const asked = waiting.get(message.id);
    waiting.delete(message.id);
    if (message.t !== 'error') asked?.resolve(message);
    else asked?.reject(refusalOf(message));
  });

  const send = (compose: (id: number) => ClientMessage, timeoutMs: number): Promise<ServerMessage> =>
    new Promise((resolve, reject) => {
      const id = nextId++;
      const timer = setAnswerTimeout(runtime, timeoutMs, (advice) => {
        waiting.delete(id);
        reject(new ClientError('TIMEOUT', `${advice}${address} did not answer within ${timeoutMs / 1000} s.`));
      });
      waiting.set(id, {
        resolve: (message) => {
          timer.cancel();
          resolve(message);
        },
        reject: (error) => {
          timer.cancel();
          reject(error);
        },
      });
      opened.send(compose(id))?.catch((error: ClientError) => waiting.get(id)?.reject(error));
    });
  const ask = (
    compose: (id: number) => ClientMessage,
    signal: AbortSignal | undefined,
    extraMs = 0,
  ): Promise<ServerMessage> => {
    checkSignal(signal);
    return unlessAborted(send(compose, answerTimeoutMs + extraMs), signal);
  };
  const unexpected = (message: ServerMessage): ClientError =>
    new ClientError('HANDSHAKE_FAILED', `${address} answered with "${message.t}", which does not match the request.`);

  return {
    welcome,
    async status({ token, signal } = {}) {
      const message = await ask((id) => ({ t: 'status', id, ...(token === undefined ? {} : { token }) }), signal);
      if (message.t !== 'statusAnswer') throw unexpected(message);
      return message.report;
    },
    async admin(request, token, { signal } = {}) {
      const message = await ask((id) => ({ t: 'admin', id, token, request }), signal, policyTimeMs(request));
      if (message.t !== 'adminAnswer') throw unexpected(message);
      return { message: message.message, result: message.result };
    },
    close: () => connection.close(),
    async [Symbol.asyncDispose]() {
      connection.close();
    },
  };
}

function refusalOf({ code, message, details }: ErrorMessage): ClientError {
  return new ClientError('REFUSED', message, { ...details, code });
}

import { sha256Hex } from '@lic/core';
import { encodeBase64url, parseBySchema } from '@lic/core/internal';
import { isLicError, LicError, silentLogger } from '@lic/interfaces';
import type { ApiBackend, Caller, HttpApiFactory } from '@lic/protocol/api';
import { callerSchema, rightOfPage } from '@lic/protocol/internal/api';
import { runtime } from '@lic/runtime';
import { ws } from '@lic/transport-ws';
import type { TriadLink } from '../admin/triad-link.ts';

/** The console on this machine. */
export interface LocalConsole extends AsyncDisposable {
  /** Includes the secret that the page must send with its requests. */
  readonly url: string;
  readonly caller: Caller;
}

/**
 * Serves the HTTP plug-in on loopback, as a proxy for a remote triad. Rejects if no server answers or none accepts the
 * token.
 */
export async function serveLocally(http: HttpApiFactory, triad: TriadLink, port: number): Promise<LocalConsole> {
  const caller = await callerAt(triad);
  const secret = encodeBase64url(runtime.random(32));
  const context = { runtime, logger: silentLogger };
  const listener = await ws()(context).listen(`ws://127.0.0.1:${port}`, {
    onRequest: http({ ...context, backend: backendOf(triad, secret, caller) }),
    onConnection: (connection) => connection.abort(),
  });
  const url = `${listener.address.replace('ws', 'http')}/#token=${secret}`;
  return { url, caller, [Symbol.asyncDispose]: () => listener.close() };
}

async function callerAt(triad: TriadLink): Promise<Caller> {
  // The page can't sign in through this proxy: `lic login` does that.
  const { laterRole, signIn: _, ...caller } = parseBySchema(callerSchema, (await triad.run({ verb: 'me' })).result);
  return { ...caller, role: laterRole ?? caller.role };
}

function accessRemoved(): LicError {
  return new LicError(
    'UNAUTHORIZED',
    'The role was revoked or has expired, or its secret was replaced. Restart `lic console` with a valid secret, or after `lic login`.',
    { details: { reason: 'ACCESS_REMOVED' } },
  );
}

function backendOf(triad: TriadLink, secret: string, firstCaller: Caller): ApiBackend {
  return {
    health: () =>
      Promise.reject(
        new LicError(
          'NOT_FOUND',
          'This address is served by `lic console`. Send health checks to a license server instead.',
        ),
      ),
    addresses: () => [],
    rightOfPage: (origin, requested) => rightOfPage({ origin, requested }, {}),
    howToAllow: () => 'Open the URL that `lic console` has printed.',
    async access(_address, sent = '') {
      // Hashes are compared so that the timing reveals nothing about the secret.
      if (sha256Hex(sent) !== sha256Hex(secret))
        throw new LicError('UNAUTHORIZED', 'Open the full URL printed by `lic console`, including its #token part.');
      return {
        caller: await callerAt(triad).catch((error: unknown) => {
          throw isLicError(error, 'UNAUTHORIZED') && firstCaller.name !== 'admin.token' ? accessRemoved() : error;
        }),
        // The servers check the caller's role with each request.
        isValid: () => true,
        status: () => triad.status(),
        run: (request) => triad.run(request),
      };
    },
    // Unread responses need no limit, since only the one user who has the secret can request them.
    countUnread: () => () => {},
  };
}

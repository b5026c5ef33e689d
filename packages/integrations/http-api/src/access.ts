import { type HttpExchange, LicError } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import type { ApiAccess, ApiBackend } from '@lic/protocol/api';
import { maySend, roleFor } from '@lic/protocol/internal';
import { type PageRight, pageRefusal, type WebCaller } from '@lic/protocol/internal/api';
import { isLoopback } from '@lic/runtime/internal/addresses';

export type WebRequest = Pick<HttpExchange, 'headers' | 'isEncrypted' | 'isConfidential'>;

/** Whether nobody in the network can read a token of this request. A proxy's client is never on this machine. */
export const maySendToken = ({ isConfidential, isEncrypted, address }: HttpExchange): boolean =>
  isConfidential ?? (isEncrypted || isLoopback(address));

/**
 * Where the servers of the triad answer HTTP. A browser does not let a page with TLS call servers without it. A page
 * without TLS gets the plain origin of a port that accepts both, since browsers refuse self-signed certificates.
 */
export function originsOf(backend: ApiBackend, { isEncrypted }: HttpExchange): string[] {
  const usable = isEncrypted ? /^wss:/ : /^wss?:/;
  const addresses = backend.addresses().filter((address) => usable.test(address) && URL.canParse(address));
  return addresses
    .filter((address) => !(address.startsWith('wss:') && addresses.includes(address.replace('wss:', 'ws:'))))
    .map((address) => new URL(address.replace('ws', 'http')).origin);
}

/** What a request shows about the web page that may have sent it. Every browser sends a `Host`. */
export function callerOf({ headers, isEncrypted, isConfidential }: WebRequest): WebCaller {
  const { origin, host } = headers;
  if (host === undefined) return { origin };
  return { origin, requested: { host, isEncrypted, isProxied: isConfidential !== undefined } };
}

/** The permissions of the web page that may have sent a request. */
export function permissionOfPage(backend: ApiBackend, exchange: HttpExchange): PageRight {
  const { origin, requested } = callerOf(exchange);
  return backend.rightOfPage(origin, requested);
}

export const originRefused = (backend: ApiBackend, exchange: HttpExchange): LicError =>
  new LicError('ORIGIN_REFUSED', pageRefusal(callerOf(exchange), backend.howToAllow));

/** Authenticates the caller, and checks the role if a verb needs one. A token that is sent is always checked. */
export async function accessOf(
  backend: ApiBackend,
  exchange: HttpExchange,
  verb?: AdminRequest['verb'],
): Promise<ApiAccess> {
  const access = await backend.access(exchange.address, secretOf(backend, exchange), exchange.tlsName, exchange);
  const { name, role } = access.caller;
  if (verb === undefined || (role !== null && maySend(role, verb))) return access;
  const needed = roleFor(verb);
  const details = { needed };
  if (role === null)
    throw new LicError('UNAUTHORIZED', `This request requires the role ${needed}. ${howToSend}`, { details });
  access.noteForbidden?.(verb);
  throw new LicError('FORBIDDEN', `${name} has the role ${role}, but this request requires ${needed}.`, { details });
}

const howToSend = 'Send an administrator secret as `Authorization: Bearer SECRET`.';

/** The bearer token of a request. Throws if others may have read it, or if the sending page may not send one. */
export function secretOf(backend: ApiBackend, exchange: HttpExchange): string | undefined {
  const { authorization } = exchange.headers;
  if (authorization === undefined) return undefined;
  if (!maySendToken(exchange))
    throw new LicError(
      'TLS_REQUIRED',
      exchange.isConfidential === undefined
        ? 'Tokens are accepted only over TLS or from localhost. This token may have been exposed, so replace it. Configure a wss listener, or use `lic console`.'
        : 'Tokens sent through a proxy are accepted only over TLS. This token may have been exposed, so replace it. A proxy that terminates TLS must send `X-Forwarded-Proto: https`, and connect to a wss address unless it connects over loopback.',
    );
  if (permissionOfPage(backend, exchange) !== 'administer') throw originRefused(backend, exchange);
  const secret = /^Bearer +(\S.*)$/i.exec(authorization)?.[1];
  if (secret === undefined) throw new LicError('UNAUTHORIZED', howToSend);
  return secret;
}

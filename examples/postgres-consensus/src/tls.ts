import { isIPv4 } from 'node:net';
import { errorCode } from '@lic/interfaces';

/** Makes the driver verify a remote host, unless a mode is stated. Its own default is no TLS. `url` has a `?`. */
export function withDefaultTls(url: string, host: string): string {
  const parameters = new URLSearchParams(url.slice(url.indexOf('?')));
  const isStated = Boolean(parameters.get('sslmode') || process.env['PGSSLMODE']);
  return isStated || isLocal(host) ? url : `${url}&sslmode=verify-full`;
}

function isLocal(host: string): boolean {
  const isLoopback = ['localhost', '::1'].includes(host) || (isIPv4(host) && host.startsWith('127.'));
  return isLoopback || host.startsWith('/');
}

/** Adds the remedy to an error that says that the server can't be verified. Returns other errors as they are. */
export function withTlsAdvice(error: unknown): unknown {
  const advice = adviceFor(errorCode(error) ?? '');
  if (advice === undefined || !(error instanceof Error)) return error;
  return new Error(`${error.message} (${advice})`, { cause: error });
}

function adviceFor(code: string): string | undefined {
  if (code === 'SSL_NOT_SUPPORTED')
    return 'enable TLS on the server and set sslrootcert=FILE, or, on a network that you trust, set sslmode=disable in the URL';
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return 'use a host name that the certificate lists, or set sslmode=verify-ca and sslrootcert=FILE in the URL';
  if (/SELF_SIGNED_CERT|ISSUER_CERT|LEAF_SIGNATURE|CERT_SIGNATURE/.test(code))
    return "add sslrootcert=FILE to the URL, with the certificate of the server's authority";
  return undefined;
}

import type { ConnectionOptions } from 'node:tls';
import { LicError } from '@lic/interfaces';
import { isLoopback } from '@lic/runtime/internal/addresses';
import { whyNoPair } from '@lic/runtime/internal/pem';
import type postgres from 'postgres';
import { invalidUrl, isSocket, type Parameters } from './parameters.ts';
import { RevocationLists } from './revocation-lists.ts';
import { findDefaultFile, readPemFile } from './tls-files.ts';

const modes = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'] as const;

type Mode = (typeof modes)[number];

/**
 * The driver's option `ssl` for one host and libpq's parameters. It must be passed on as it is: a copy would not see a renewed
 * revocation list.
 *
 * @throws `USAGE` for an invalid parameter, or a file that can't be used.
 */
export function tlsOf(host: string, parameters: Parameters): postgres.SSL {
  const { sslcert, sslcrl, sslcrldir } = parameters;
  const mode = modeOf(host, parameters);
  if (mode === 'disable') return false;

  // The driver falls back to plain text only if it has no files, so a certificate or a list makes TLS mandatory.
  const namesLists = sslcrl !== undefined || sslcrldir !== undefined;
  const isOptional = mode === 'allow' || mode === 'prefer';
  if (isOptional && sslcert === undefined && !namesLists) return 'prefer';

  // As in libpq, a root certificate is checked in each mode. Without one, verify-full trusts Node's authorities.
  const rootPath = rootCertificatePathOf(parameters);
  const isVerified = rootPath !== undefined || mode === 'verify-full';
  if (!isVerified && mode === 'verify-ca') throw invalidUrl('requires sslrootcert for sslmode=verify-ca');
  if (!isVerified && namesLists) throw invalidUrl('requires sslrootcert or sslmode=verify-full for a revocation list');

  const options: ConnectionOptions = { rejectUnauthorized: isVerified, ...clientCertificateOf(parameters) };
  if (mode !== 'verify-full') options.checkServerIdentity = () => undefined;
  if (rootPath !== undefined) options.ca = readPemFile('sslrootcert', rootPath);
  if (needsTls13(parameters)) options.minVersion = 'TLSv1.3';

  // The default list belongs to a root certificate of the user's, and says nothing about Node's authorities.
  const usesDefaultList = !namesLists && rootPath !== undefined;
  const file = usesDefaultList ? findDefaultFile('root.crl') : sslcrl;
  if (file === undefined && sslcrldir === undefined) return options;
  const lists = new RevocationLists({ file, directory: sslcrldir });
  return {
    ...options,
    // The driver reads its options for each new connection.
    get crl() {
      return lists.current();
    },
  };
}

function clientCertificateOf({ sslcert, sslkey }: Parameters): Pick<ConnectionOptions, 'cert' | 'key'> {
  const cert = sslcert === undefined ? undefined : readPemFile('sslcert', sslcert);
  const key = sslkey === undefined ? undefined : readPemFile('sslkey', sslkey);
  const why = cert && key && whyNoPair({ cert, key });
  if (why !== undefined) throw new LicError('USAGE', `The database's sslcert and sslkey can't be used: ${why}.`);
  return { cert, key };
}

/** libpq's default is `prefer` for all hosts, which lets anybody on the network pose as the server. */
function modeOf(host: string, { sslmode, sslrootcert }: Parameters): Mode {
  const isSystem = sslrootcert === 'system';
  const isLocal = isSocket(host) || isLoopback(host);
  if (sslmode === undefined) return isLocal && !isSystem ? 'prefer' : 'verify-full';
  const mode = modes.find((known) => known === sslmode);
  if (mode === undefined) throw invalidUrl('has an invalid sslmode');
  if (isSystem && mode !== 'verify-full') throw invalidUrl('requires sslmode=verify-full for sslrootcert=system');
  return mode;
}

function rootCertificatePathOf({ sslrootcert }: Parameters): string | undefined {
  if (sslrootcert === 'system') return undefined;
  return sslrootcert ?? findDefaultFile('root.crt');
}

/** Node.js accepts nothing below TLS 1.2, so a lower minimum changes nothing. */
function needsTls13({ ssl_min_protocol_version: version = 'TLSv1.2' }: Parameters): boolean {
  if (!/^TLSv1(?:\.[123])?$/i.test(version)) throw invalidUrl('has an invalid ssl_min_protocol_version');
  return version.endsWith('.3');
}

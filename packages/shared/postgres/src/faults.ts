import { errorCode, errorMessage } from '@lic/interfaces';

/**
 * Why a call of the database has failed.
 *
 * - `noDatabase`, `noTable`: it does not exist.
 * - `contended`: a lock or a connection of this process was not free in time. Nothing was changed.
 * - `full`: the server or its pooler allows no further connection.
 * - `diskFull`: the server's disk has no room. Nothing was changed.
 * - `standbyMissing`: commits wait for a synchronous standby.
 * - `behind`: the primary lacks changes that this process has seen, or a newer primary has replaced it.
 * - `severalPrimaries`: more than one host is a primary, and none of them is safe to use.
 * - `unavailable`: any other cause.
 */
export type FaultKind =
  | 'noDatabase'
  | 'noTable'
  | 'contended'
  | 'full'
  | 'diskFull'
  | 'standbyMissing'
  | 'behind'
  | 'severalPrimaries'
  | 'unavailable';

/**
 * A failed call of the database. Its message is a clause without a full stop, which a user of this package puts into
 * an error of its own. It has no `cause`, because the driver's errors hold the statement's parameters.
 */
export class Fault extends Error {
  readonly kind: FaultKind;
  /** The SQLSTATE or the driver's code, for each host that has failed. */
  readonly codes: readonly string[];

  constructor(kind: FaultKind, message: string, codes: readonly string[] = []) {
    super(message);
    this.kind = kind;
    this.codes = codes;
  }
}

const kindsByCode: Readonly<Record<string, FaultKind>> = {
  '3D000': 'noDatabase',
  '42P01': 'noTable',
  '40P01': 'contended',
  '55P03': 'contended',
  QUEUE_TIMEOUT: 'contended',
  '53300': 'full',
};

/** A pooler has one code for all of its refusals, so only the message says that it is full. */
const fullPoolerMessages: Readonly<Record<string, RegExp>> = {
  // PgBouncer.
  '08P01': /no more connections allowed|client connections exceeded/,
  // Supabase's Supavisor, in session mode and in transaction mode.
  XX000: /EMAXCONN|MaxClientsInSessionMode|max client(?:s| connections) reached/i,
};

const unknownAuthority = "add sslrootcert=FILE to the database URL, with the certificate of the server's authority";

/** What to change if the server can't be verified, by the code of Node.js or of the driver. */
const tlsAdvice: Readonly<Record<string, string>> = {
  CERT_SIGNATURE_FAILURE: unknownAuthority,
  DEPTH_ZERO_SELF_SIGNED_CERT: unknownAuthority,
  SELF_SIGNED_CERT_IN_CHAIN: unknownAuthority,
  UNABLE_TO_GET_ISSUER_CERT: unknownAuthority,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: unknownAuthority,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: unknownAuthority,
  CERT_HAS_EXPIRED: "renew the server's certificate, or the one in sslrootcert",
  ERR_TLS_CERT_ALTNAME_INVALID:
    'use a host name that the certificate lists, or set sslmode=verify-ca and sslrootcert=FILE in the database URL',
  SSL_NOT_SUPPORTED:
    'enable TLS on the server and set sslrootcert=FILE, or, on a network that you trust, set sslmode=disable in the database URL',
};

/** Converts an error of the driver. */
export function faultOf(error: unknown): Fault {
  if (error instanceof Fault) return error;
  const code = errorCode(error) ?? '';
  const message = code === 'CONNECTION_DESTROYED' ? 'the host is not responding' : errorMessage(error) || code;
  // A server without room for its WAL panics with the same code, and may have written the commit before.
  if (code === '53100' && !isPanic(error)) return new Fault('diskFull', message, [code]);
  const advice = tlsAdvice[code];
  if (advice !== undefined) return new Fault('unavailable', `${message} (${advice})`, [code]);
  const isPoolerFull = fullPoolerMessages[code]?.test(message) === true;
  return new Fault(isPoolerFull ? 'full' : (kindsByCode[code] ?? 'unavailable'), message, [code]);
}

function isPanic(error: unknown): boolean {
  return error instanceof Error && 'severity' in error && error.severity === 'PANIC';
}

/** Joins the faults of all hosts. A host that has named a cause outranks those that are merely unavailable. */
export function faultOfAll(faults: readonly Fault[]): Fault {
  return new Fault(
    faults.find(({ kind }) => kind !== 'unavailable')?.kind ?? 'unavailable',
    faults.map(({ message }) => message).join('; '),
    faults.flatMap(({ codes }) => codes),
  );
}

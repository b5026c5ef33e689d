import { LicError } from '@lic/interfaces';
import { type Answer, noGateway } from './exchange.ts';

/**
 * The remedy for an error of etcd:
 * - `elsewhere`: another member, since this one has no leader, is overloaded, stopping or a learner.
 * - `token`: a new token, since this one has expired, users were changed, or authentication was turned on.
 * - `lease`: a new lease, since this one has expired.
 * - `space`: an administrator who frees space.
 * - `permission`: an administrator who grants it.
 * - `nothing`: every member would answer the same.
 */
export type Remedy = 'elsewhere' | 'token' | 'lease' | 'space' | 'permission' | 'nothing';

/** Keyed by gRPC status code, https://grpc.io/docs/guides/status-codes. All others: `elsewhere`. */
const byCode: { readonly [code: number]: Remedy } = {
  3: 'nothing', // INVALID_ARGUMENT
  5: 'nothing', // NOT_FOUND
  7: 'permission', // PERMISSION_DENIED
  9: 'nothing', // FAILED_PRECONDITION
  11: 'nothing', // OUT_OF_RANGE
  16: 'token', // UNAUTHENTICATED
};

/** Keyed by text, if the code is too general or differs between versions. etcd's own client does the same. */
const byText: readonly (readonly [text: string, remedy: Remedy])[] = [
  ['user name is empty', 'token'],
  ['revision of auth store is old', 'token'],
  ['revision in header is old', 'token'],
  ['rpc not supported for learner', 'elsewhere'],
  ['lease not found', 'lease'],
  ['database space exceeded', 'space'],
  ['received message larger than max', 'nothing'],
];

/** gRPC's UNKNOWN. */
const unknownCode = 2;
/** Characters that are shown of an answer that is not etcd's. */
const textCharsMax = 200;

/** An error that etcd answered, with etcd's text as its message. */
export class EtcdRefusal extends LicError {
  readonly remedy: Remedy;

  constructor(text: string, code: number) {
    super('ETCD_REFUSED', text);
    this.remedy = byText.find(([part]) => text.includes(part))?.[1] ?? byCode[code] ?? 'elsewhere';
  }
}

/** Reads an answer. Throws {@link EtcdRefusal}, or another error if the answer is not etcd's. */
export function readAnswer({ status, text }: Answer): unknown {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    const why = `HTTP ${status}: ${text.trim().slice(0, textCharsMax)}`;
    throw new Error(status === 404 ? noGateway(why) : why);
  }
  const refusal = refusalIn(value);
  if (refusal !== undefined) throw refusal;
  if (status !== 200) throw new Error(`HTTP ${status}`);
  return value;
}

/**
 * Returns the error in an answer or in a line of a stream, if there is one. Its form is `{ error, message, code }` up
 * to etcd 3.4 and `{ message, code }` since; in streams `{ error: { message, grpc_code } }` and `{ error: { message,
 * code } }`.
 */
export function refusalIn(value: unknown): EtcdRefusal | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const { error } = value as { error?: unknown };
  const source = typeof error === 'object' && error !== null ? error : value;
  const { message, code, grpc_code = code } = source as { message?: unknown; code?: unknown; grpc_code?: unknown };
  if (typeof message !== 'string') return undefined;
  return new EtcdRefusal(message, Number(grpc_code ?? unknownCode));
}

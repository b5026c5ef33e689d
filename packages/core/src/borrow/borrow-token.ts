import { LicError, type SignatureScheme } from '@lic/interfaces';
import * as z from 'zod';
import { decodeBase64url, encodeBase64url } from '../crypto/base64.ts';
import { schemeFor } from '../crypto/signature.ts';
import type { VendorKeys } from '../crypto/vendor-keys.ts';
import { canonicalize } from '../json/canonicalize.ts';
import { parseJson } from '../json/parse-json.ts';
import { type License, licenseLimits } from '../license/license.ts';
import { combineLicenses } from '../license/license-set.ts';
import { parseLicense } from '../license/parse-license.ts';
import { verifyLicense } from '../license/sign-license.ts';
import { inWords } from '../schema/schema-words.ts';
import { isSameHostName } from './host-name.ts';

/** Maximum number of license files in a token. */
const licensesMax = 32;
const nameCharsMax = 128;
const name = z.string().min(1).max(nameCharsMax);
const licenseTexts = z.array(z.string().max(licenseLimits.textBytesMax)).max(licensesMax);

/**
 * A borrow token proves to a client that it has borrowed seats, without a connection to any server. The leader that
 * granted the borrow signs the token with its identity key, which the vendor's license names.
 */
const borrowTokenSchema = z.strictObject({
  /** The version of the token format. */
  licBorrow: z.literal(1),
  /** The id of the borrow. Anybody who has the token, and so the id, may return the borrow. */
  borrow: z.string().regex(/^[A-Za-z0-9_-]{22}$/, 'expected 22 characters of base64url'),
  /** The name of the borrowed feature. */
  feature: name,
  /** The licensed version of the borrowed seats. */
  version: name,
  /** The number of borrowed seats. */
  count: z.int().min(1).max(licenseLimits.countMax),
  /** The user who borrowed the seats. */
  user: name,
  /** The client's host. The token is not valid on any other host. */
  host: name,
  /** The start of the borrow in license time, UTC milliseconds. */
  sinceMs: z.int().min(0),
  /** The expiry of the borrow in license time, UTC milliseconds. */
  untilMs: z.int().min(0),
  /** The vendor's data for the product, from the license. */
  vendorData: z.string().max(licenseLimits.vendorDataCharsMax).optional(),
  /** The triad instance that granted the borrow. */
  instance: name,
  /** The license files that were active when the seats were borrowed. */
  licenses: licenseTexts.min(1),
  /** The public identity key of the server that signed the token. */
  server: z.string().max(nameCharsMax),
  /** The server's signature in base64url, over the canonical form (RFC 8785) of all other fields. */
  signature: z.string().max(nameCharsMax),
});

/** The content of a borrow token: a server's signed proof that a host may use seats offline until a fixed time. */
export type BorrowToken = z.infer<typeof borrowTokenSchema>;
/** The fields of a borrow token that a server supplies. {@link signBorrowToken} adds the others. */
export type BorrowTokenFields = Omit<BorrowToken, 'licBorrow' | 'signature'>;

const bytesOf = (token: Omit<BorrowToken, 'signature'>) => new TextEncoder().encode(canonicalize(token));

/**
 * Signs a borrow token.
 *
 * @param privateKeyPem The private part of the key `fields.server`.
 * @returns The text of the token.
 * @throws `KEY_INVALID`.
 */
export const signBorrowToken = async (
  fields: BorrowTokenFields,
  privateKeyPem: string,
  scheme: SignatureScheme = schemeFor('Ed25519'),
): Promise<string> => {
  const unsigned = { licBorrow: 1 as const, ...fields };
  const signature = encodeBase64url(await scheme.sign(privateKeyPem, bytesOf(unsigned)));
  return JSON.stringify({ ...unsigned, signature });
};

/**
 * Verifies a token with only the vendor's public key: the vendor signed the licenses in it, they name the server, that
 * server signed the token, and the token is for this host. It does not check whether the borrow has expired: compare
 * `untilMs` with {@link borrowTimeMs}.
 *
 * @param vendorPublicKey The vendor's key, or several. The keys must come from the product, never from the token.
 * @param host The host that the token must be for, in any case and domain. Absent if the token is only returned.
 * @throws `BORROW_INVALID` naming what is wrong; `BORROW_SIGNATURE`; `BORROW_OTHER_HOST`; what `verifyLicense` and
 * `combineLicenses` throw.
 */
export const verifyBorrowToken = async (
  text: string,
  { vendorPublicKey, host }: { readonly vendorPublicKey: VendorKeys; readonly host?: string },
): Promise<BorrowToken> => {
  const token = read(text);
  await checkSignature(token, await licenseOf(token, vendorPublicKey));
  if (host !== undefined && !isSameHostName(token.host, host))
    throw new LicError(
      'BORROW_OTHER_HOST',
      `The seat was borrowed for host ${token.host}, not ${host}. Use the original host, or return the seat and borrow again when a server is reachable.`,
    );
  return token;
};

/** A triad's licenses. They were verified when they were loaded, and their vendor key may have been retired since. */
interface ActiveLicenses {
  readonly texts: readonly string[];
  readonly combined: Signers;
}

type Signers = Pick<License, 'id' | 'servers'>;

/**
 * Like {@link verifyBorrowToken}, at the triad that a token is presented to. An empty list of licenses stands for the
 * active ones, which may be too large for a client's message.
 */
export async function verifyPresentedToken(
  text: string,
  vendorPublicKey: VendorKeys,
  active: ActiveLicenses,
): Promise<BorrowToken> {
  const presented = read(text, borrowTokenSchema.extend({ licenses: licenseTexts }));
  if (presented.licenses.length > 0) {
    await checkSignature(presented, await licenseOf(presented, vendorPublicKey, active.texts));
    return presented;
  }
  const token = { ...presented, licenses: [...active.texts] };
  await checkSignature(token, active.combined).catch((cause: unknown) => {
    const message =
      'The borrow token does not match the active licenses, and its own are too large to present. The borrow remains valid. To have its seats counted, return it and borrow again.';
    throw new LicError('BORROW_SIGNATURE', message, { cause });
  });
  return token;
}

/** A token whose list of licenses is empty. Only a key and a signature follow that list, so its bracket is the last. */
export function withoutLicenses(token: string): string {
  const opening = '"licenses":[';
  const from = token.indexOf(opening);
  const end = token.lastIndexOf(']');
  return from < 0 || end < from ? token : token.slice(0, from + opening.length) + token.slice(end);
}

/** Verifies the token's licenses, except those in `verified`, and combines them. */
async function licenseOf(token: BorrowToken, keys: VendorKeys, verified: readonly string[] = []): Promise<Signers> {
  const licenses = [];
  for (const text of token.licenses)
    licenses.push(verified.includes(text) ? parseLicense(text) : await verifyLicense(text, keys));
  return combineLicenses(licenses);
}

async function checkSignature(token: BorrowToken, { id, servers }: Signers): Promise<void> {
  if (!servers.some(({ key }) => key === token.server))
    throw refusal('BORROW_SIGNATURE', `license ${id} does not list the server ${token.server} that signed it`);
  const { signature, ...signed } = token;
  const bytes = decodeBase64url(signature);
  if (bytes === null || !(await schemeFor('Ed25519').verify(token.server, bytesOf(signed), bytes)))
    throw refusal('BORROW_SIGNATURE', 'it was modified after it was signed');
}

/** Parses a token without verifying it. Throws `BORROW_INVALID`. */
const read = (text: string, schema: z.ZodType<BorrowToken> = borrowTokenSchema): BorrowToken => {
  const limits = { ...licenseLimits, textBytesMax: licensesMax * licenseLimits.textBytesMax };
  let value: unknown;
  try {
    value = parseJson(text, limits);
  } catch (cause) {
    throw refusal('BORROW_INVALID', 'it is not valid JSON', cause);
  }
  const parsed = schema.safeParse(value, inWords);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  throw refusal('BORROW_INVALID', `at "${issue?.path.join('.') ?? ''}": ${issue?.message ?? 'something else'}`);
};

function refusal(code: 'BORROW_INVALID' | 'BORROW_SIGNATURE', what: string, cause?: unknown): LicError {
  const message = `The borrow token cannot be used: ${what}. Borrow again when a server is reachable.`;
  return new LicError(code, message, { cause });
}

/** Clock readings of a client, in milliseconds. */
export interface BorrowClock {
  /** The wall clock, UTC. */
  readonly wallMs: number;
  /**
   * The latest time that was observed: a high-water mark stored with the token. Before the first use it is the token's
   * `sinceMs`.
   */
  readonly markMs: number;
  /** Monotonic time since the mark was read. */
  readonly elapsedMs: number;
}

/**
 * The time that decides whether a borrow has expired (guarantee L7 Borrowed seats). It is the later
 * of the wall clock and the mark plus the time elapsed since. So setting the clock back does not extend a borrow. The
 * result is also the next mark.
 */
export const borrowTimeMs = ({ wallMs, markMs, elapsedMs }: BorrowClock): number =>
  Math.max(wallMs, markMs + Math.max(0, elapsedMs));

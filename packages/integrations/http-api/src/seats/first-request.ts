import { compareVersions } from '@lic/core';
import { versionSchema } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import type { ServerMessage } from '@lic/protocol/internal';
import type { SeatRequest } from '@lic/protocol/internal/api';

type Requester = Pick<SeatRequest<'checkout'>, 'key' | 'user' | 'host' | 'project' | 'product'>;

/**
 * The fields of a request that begins a session. Every copy is attempt 1: the ledger treats it as a duplicate, and
 * leaves the epoch at 1. So no caller has to count anything.
 */
export function firstRequest<Request extends Requester>(
  { key: _key, user, host, project, product, ...wanted }: Request,
  { session, secret }: { readonly session: string; readonly secret: string },
) {
  const opening = { secret, user, host, project, product };
  return { ...wanted, session, seq: 1, awaited: 1, attempt: 1, epoch: 0, opening };
}

/** A denial as an error. It is final for its key, even if a new request may be granted later. */
export function deniedError({
  denial: { code, message, ...facts },
}: Extract<ServerMessage, { t: 'denied' }>): LicError {
  return new LicError(code, message, { details: facts });
}

/** What a request asks for, or what a key holds or waits for. A queue entry has no version yet. */
type Item = Pick<SeatRequest<'checkout'>, 'feature' | 'version' | 'count' | 'countMin'>;

/**
 * Throws unless what the key holds satisfies the request. The ledger answers a key that is used again as a repeat, and
 * a script would mistake that answer for what it has asked for. The leader compares the other fields: user, host and
 * the expiry of a borrow.
 */
export function assertSatisfies(had: readonly Item[], asked: readonly Item[]): void {
  if (had.length === asked.length && asked.every((item, at) => satisfies(had[at]!, item))) return;
  const what = had.map(({ feature, version, count }) => `${count} of "${feature}"${version ? ` ${version}` : ''}`);
  throw new LicError(
    'REFUSED',
    `This checkout key was already used for a different request (${what.join(', ')}). Use a new key for each request.`,
    {
      details: { reason: 'KEY_REUSED' },
    },
  );
}

function satisfies(had: Item, { feature, version, count, countMin = count }: Item): boolean {
  if (had.feature !== feature || had.count < countMin || had.count > count) return false;
  if (version === undefined || had.version === undefined) return true;
  return versionSchema.safeParse(version).success && compareVersions(had.version, version) >= 0;
}

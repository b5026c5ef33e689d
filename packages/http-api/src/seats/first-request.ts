import { LicError } from '@lic/interfaces';
import type { ServerMessage } from '@lic/protocol';
import type { SeatRequest } from '@lic/protocol/api';

type Asker = Pick<SeatRequest<'checkout'>, 'key' | 'user' | 'host' | 'project' | 'product'>;

/**
 * The fields of a request that begins a session. Every copy is attempt 1: the ledger takes it for a duplicate, and leaves the epoch at 1. So no caller has to
 * count anything.
 */
export function firstRequest<Request extends Asker>(
  { key: _key, user, host, project, product, ...wanted }: Request,
  { session, secret }: { readonly session: string; readonly secret: string },
) {
  const opening = { secret, user, host, project, product };
  return { ...wanted, session, seq: 1, awaited: 1, attempt: 1, epoch: 0, opening };
}

/** A denial as an error. It is final for its key, also where a new request may be granted later. */
export function deniedError({
  denial: { code, message, ...facts },
}: Extract<ServerMessage, { t: 'denied' }>): LicError {
  return new LicError(code, message, { details: facts });
}

/** A key that is used again would get the earlier answer, which a script could take for what it has asked for. */
export function assertSameFeatures(asked: readonly Named[], got: readonly Named[]): void {
  const [wanted, had] = [asked, got].map((items) => JSON.stringify(items.map(({ feature }) => feature)));
  if (wanted !== had) throw new LicError('REFUSED', `This key was used for ${had}. Draw a new one for each request.`);
}

interface Named {
  readonly feature: string;
}

import { isLicError, LicError } from '@lic/interfaces';
import type { ProductClient } from '../../client-interface.ts';
import { DenialError, isDenialError } from '../../errors.ts';
import type { SeatSource } from '../../grant.ts';

export type SourceCalls = Pick<ProductClient, 'checkout' | 'checkoutAll' | 'consume' | 'features' | 'close'>;

/** A local license or the servers, or the reason why an entry of the setting can't be used. */
export interface Source {
  readonly name: SeatSource;
  readonly calls: SourceCalls | LicError;
}

interface Failure {
  readonly name: SeatSource;
  readonly error: LicError;
}

/** Makes a call at one source after the other, and yields the results. Throws if every source fails. */
export async function* resultsOf<Result>(
  sources: readonly Source[],
  call: (calls: SourceCalls, name: SeatSource) => Promise<Result>,
): AsyncGenerator<Result> {
  const failures: Failure[] = [];
  for (const { name, calls } of sources) {
    try {
      if (isLicError(calls)) throw calls;
      yield await call(calls, name);
    } catch (error) {
      if (!isLicError(error) || error.code === 'INVALID_ARGUMENT' || error.code === 'CLOSED') throw error;
      failures.push({ name, error });
    }
  }
  if (failures.length === sources.length) throw combined(failures);
}

/** The lower, the more an error tells the user. Other codes have 0. */
const ranks: Readonly<Record<string, number>> = {
  NO_SEATS: -1,
  WAIT_OVER: -1,
  UNKNOWN_FEATURE: 1,
  LICENSE_SIGNATURE: 2,
};

const rankOf = ({ name, error }: Failure): number => (ranks[error.code] ?? 0) - (name.kind === 'server' ? 0.5 : 0);

function combined(failures: readonly Failure[]): LicError {
  const best = failures.reduce((first, other) => (rankOf(other) < rankOf(first) ? other : first)).error;
  if (failures.every(({ name }) => name.kind === 'server')) return best;
  const sources = failures.map(({ name, error }) => ({ ...name, code: error.code, message: error.message }));
  const tried = sources.map(({ kind, path = kind, code }) => `${path} (${code})`);
  const message = `${best.message} Tried: ${tried.join(', ')}.`;
  const details = { ...best.details, sources };
  if (isDenialError(best)) return new DenialError({ ...details, ...best.denial, message });
  return new LicError(best.code, message, { retryable: best.retryable, details, cause: best });
}

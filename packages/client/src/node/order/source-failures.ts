import type { LicError } from '@lic/interfaces';
import { withTriedSources } from '../../errors/tried-sources.ts';
import type { LinkFailure } from '../../logic/inputs.ts';
import { isActivatedFile, reworded } from '../sources/key-advice.ts';
import type { Source } from '../sources/source.ts';

/** The error of each source that has failed in one call, in the order tried. */
export type Failures = ReadonlyMap<Source, LicError>;

export type Failure = readonly [Source, LicError];

/** Whether the trial may serve a call, as in the trial's table in docs/reference/local-licenses.md. */
export type TrialUse = 'mayStart' | 'ifBegun' | 'never';

/** The errors of the vendor's service that keep a client from hosted seats. */
const keyFailure = /^(?:LICENSE_KEY_.*|SALE_ENDED|ACTIVATION_UNAVAILABLE)$/;

const isUnverified = (code: string): boolean => code === 'SERVER_NOT_TRUSTED' || code === 'CRYPTO_UNSUPPORTED';

/** Whether an error of servers means that no trusted server has answered. */
export const isOutage = ({ code }: LicError): boolean =>
  code === 'NO_SERVER' || isUnverified(code) || keyFailure.test(code);

/** The servers that sent a welcome, but were not trusted. */
function distrusted(error: LicError): readonly LinkFailure[] {
  const servers = isOutage(error) ? (error.details['servers'] as readonly LinkFailure[] | undefined) : undefined;
  return servers?.filter(({ code }) => isUnverified(code)) ?? [];
}

export function areForeignServers(error: LicError, vendor: string | undefined): boolean {
  const answered = distrusted(error);
  return vendor !== undefined && answered.length > 0 && answered.every((one) => (one.vendor ?? vendor) !== vendor);
}

const notLicensed = new Set(['UNKNOWN_FEATURE', 'VERSION_NOT_LICENSED', 'RELEASE_NOT_COVERED']);
export const isNotLicensed = ({ code }: LicError): boolean => notLicensed.has(code);

/** The errors of another machine's activation in a shared home, and of another product's. */
const notHere = new Set(['HOST_ID_MISMATCH', 'LICENSE_SIGNATURE']);

/** Decides from the failures of all other sources whether the trial may be used. The strictest result wins. */
export function trialUse(failures: Failures, vendor: string | undefined): TrialUse {
  const uses = [...failures].map(([source, error]): TrialUse => {
    const { name, servers, isForeign } = source;
    // As with a desktop's key, the seats of one product don't rule out the trial of another.
    if (source.kind === 'hosted' && isNotLicensed(error)) return 'mayStart';
    if (isForeign || areForeignServers(error, vendor)) return 'mayStart';
    if (servers === undefined) {
      if (isNotLicensed(error) || (isActivatedFile(name) && notHere.has(error.code))) return 'mayStart';
      return error.code === 'NO_SEATS' ? 'never' : 'ifBegun';
    }
    const isOwn = isOutage(error) ? distrusted(error).some((one) => one.vendor === vendor) : servers.wasReached;
    return isOwn ? 'never' : 'ifBegun';
  });
  return (['never', 'ifBegun'] as const).find((use) => uses.includes(use)) ?? 'mayStart';
}

/** Whether no server has decided a request, so that a borrow may serve it. */
export const isUndecided = (failures: Failures): boolean =>
  [...failures].every(([{ servers }, error]) => !servers || isOutage(error) || error.code === 'NO_QUORUM');

/** The rank of each error code. A call reports the lowest, which tells the user most. Other codes have rank 0. */
const codeRanks: Readonly<Record<string, number>> = {
  NO_SEATS: -1,
  WAIT_OVER: -1,
  UNKNOWN_FEATURE: 1,
  LICENSE_SIGNATURE: 2,
};
const foreignServersRank = 3;
/** The tie-breaker between errors of equal rank, by the kind of their source. */
const kindRanks: Readonly<Record<string, number>> = { trial: -0.2, server: -0.1 };

/** Of at least one failure, the one that tells the user most. */
export function mostTelling(failures: Failures, vendor: string | undefined): Failure {
  const rankOf = ([{ name }, error]: Failure): number =>
    (areForeignServers(error, vendor) ? foreignServersRank : (codeRanks[error.code] ?? 0)) +
    (kindRanks[name.kind] ?? 0);
  return [...failures].reduce((first, other) => (rankOf(other) < rankOf(first) ? other : first));
}

/** The error of a call that has failed at every source: the chosen one, with a list of all. */
export function combinedError(failures: Failures, [source, best]: Failure): LicError {
  if (failures.size === 1 && source.name.kind === 'server') return best;
  const sources = [...failures].map(([{ name }, error]) => ({ ...name, code: error.code, message: error.message }));
  return reworded(best, withTriedSources(best.message, sources), { sources });
}

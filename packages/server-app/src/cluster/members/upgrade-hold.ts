// The option `holdUpgrade` keeps the ledger version where it is, so that the servers can be rolled back (guarantee M8
// Ledger versions).
import type { Ledger } from '@lic/core';
import { ledgerVersions } from '@lic/core/internal/ledger';
import { isLicError, LicError } from '@lic/interfaces';
import type { ServerOptions } from '../../options/server-options.ts';
import type { ServerFacts } from '../replica/server-facts.ts';

export interface UpgradeHoldParts {
  readonly options: Pick<ServerOptions, 'holdUpgrade' | 'ledgerVersions'>;
  readonly ledger: Pick<Ledger, 'summary'>;
}

/** The highest ledger version that a server can apply, whether or not it holds the upgrade. */
export function supportedVersion(options: UpgradeHoldParts['options']): number {
  return (options.ledgerVersions ?? ledgerVersions).max;
}

/** The highest ledger version that a server may activate as the leader. */
export function allowedVersion({ options, ledger }: UpgradeHoldParts): number {
  return options.holdUpgrade === true ? ledger.summary().ledgerVersion : supportedVersion(options);
}

/**
 * What a server tells the others about ledger versions. Leaders respect `ledgerVersionMax`, and wait
 * for a server that omits it. A server that holds the upgrade omits it until it has learned the active version.
 */
export function versionFacts(
  parts: UpgradeHoldParts,
): Pick<ServerFacts, 'ledgerVersion' | 'ledgerVersionMax' | 'upgradeHold'> {
  const { options, ledger } = parts;
  return {
    ledgerVersion: ledger.summary().ledgerVersion,
    ledgerVersionMax: allowedVersion(parts) || undefined,
    ...(options.holdUpgrade === true && { upgradeHold: { supportedVersion: supportedVersion(options) } }),
  };
}

/** Adds to a refusal that needs a newer ledger version what keeps the active one. */
export function withUpgradeAdvice(error: unknown, advice: string | undefined): unknown {
  if (!isLicError(error, 'LEDGER_VERSION') || advice === undefined) return error;
  return new LicError(error.code, `${error.message} ${advice}`, { details: error.details, cause: error });
}

/** An upgrade is not enough while any server holds it. Only a single server can be sure that none does. */
export function holdAdvice({ holdUpgrade }: UpgradeHoldParts['options'], serverCount: number): string | undefined {
  const finalize = 'you must also finalize it by removing `holdUpgrade`.';
  if (holdUpgrade === true) return `The upgrade is on hold, so ${finalize}`;
  return serverCount === 1 ? undefined : `If the upgrade is on hold, ${finalize}`;
}

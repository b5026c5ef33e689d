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

/**
 * A refusal that needs a newer ledger version advises an upgrade, which is not enough while any server holds it. Only a
 * single server can be sure that none does.
 */
export function withHoldAdvice(error: unknown, options: UpgradeHoldParts['options'], serverCount: number): unknown {
  const isHeldHere = options.holdUpgrade === true;
  if (!isLicError(error, 'LEDGER_VERSION') || (serverCount === 1 && !isHeldHere)) return error;
  const cause = isHeldHere ? 'The upgrade is on hold, so' : 'If the upgrade is on hold,';
  const message = `${error.message} ${cause} you must also finalize it by removing \`holdUpgrade\`.`;
  return new LicError(error.code, message, { details: error.details, cause: error });
}

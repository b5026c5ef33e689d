import { ignoresUserCase, type PolicyDocument } from '../../policy/document.ts';
import { foldCase } from '../../policy/fold-case.ts';
import { withoutListedDomain } from '../../policy/user-domains.ts';
import { foldedNamesVersion } from '../contract/ledger-versions.ts';

/** Which spellings of a name are one user of named, shared and lingering seats. */
export interface SeatNames {
  readonly ignoresCase: boolean;
  /** The domains that are dropped from a name, without case or duplicates. */
  readonly domains: readonly string[];
}

export const exactNames: SeatNames = { ignoresCase: false, domains: [] };

/** @param document The policy with the defaults of the ledger version, if there is one. */
export function seatNamesUnder(ledgerVersion: number, document: PolicyDocument | undefined): SeatNames {
  if (ledgerVersion < foldedNamesVersion) return exactNames;
  return {
    ignoresCase: document === undefined || ignoresUserCase(document),
    domains: [...new Set(document?.domains?.map(foldCase))],
  };
}

/** The form of a name that is the same for all its spellings. */
export function seatName({ ignoresCase, domains }: SeatNames, user: string): string {
  const login = withoutListedDomain(domains, user);
  return ignoresCase ? foldCase(login) : login;
}

/** Treats two spellings as one user only if both arguments do. */
export function commonNames(one: SeatNames, other: SeatNames): SeatNames {
  return {
    ignoresCase: one.ignoresCase && other.ignoresCase,
    domains: one.domains.filter((domain) => other.domains.includes(domain)),
  };
}

export function areSameNames(one: SeatNames, other: SeatNames): boolean {
  return (
    one.ignoresCase === other.ignoresCase &&
    one.domains.length === other.domains.length &&
    one.domains.every((domain) => other.domains.includes(domain))
  );
}

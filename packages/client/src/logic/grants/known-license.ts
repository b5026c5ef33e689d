import {
  type Claim,
  type CoverageContext,
  type Covered,
  checkCoverage,
  type Entitlements,
  entitlementsOf,
  type License,
  type NotCovered,
} from '@lic/core';

/** A set of license files whose signatures the client has verified. */
export class KnownLicense {
  readonly hash: string;
  readonly files: readonly License[];
  #entitlements: Entitlements | undefined;

  constructor(hash: string, files: readonly License[]) {
    this.hash = hash;
    this.files = files;
  }

  /** What the files license. It is built on first use, since a client that only asks for the status needs none. */
  get entitlements(): Entitlements {
    this.#entitlements ??= entitlementsOf(this.files);
    return this.#entitlements;
  }

  /** Whether the license names this server. All files of a set name the same servers. */
  names(serverKey: string): boolean {
    return this.files[0]?.servers.some(({ key }) => key === serverKey) === true;
  }

  /** Whether this license is for the same triad as `earlier`, after servers were exchanged or moved. */
  succeeds(earlier: KnownLicense): boolean {
    return earlier.files.some(
      ({ id, servers }) =>
        servers.some(({ key }) => this.names(key)) || this.files.some(({ supersedes }) => supersedes?.includes(id)),
    );
  }
}

/** The licenses that name a server, starting with the active license. Empty for a client that trusts any server. */
export type KnownLicenses = readonly KnownLicense[];

/** A claim that `license` covers. */
export interface Licensed {
  readonly license: KnownLicense;
  readonly coverage: Covered;
}

/**
 * A license that covers the claim, or else the reason why the active license does not. An earlier license counts
 * because a grant may be older than a reload; this is safe, because that license names the server, which could present
 * it anyway. The first license with the terms that `fits` expects is preferred. Undefined without licenses.
 */
export function findCover(
  licenses: KnownLicenses,
  claim: Claim,
  context: CoverageContext,
  fits: (coverage: Covered) => boolean = () => true,
): Licensed | NotCovered | undefined {
  let found: Licensed | NotCovered | undefined;
  for (const license of licenses) {
    const coverage = checkCoverage(license.entitlements, claim, context);
    if (!coverage.isCovered) found ??= coverage;
    else if (fits(coverage)) return { license, coverage };
    else if (found === undefined || 'reason' in found) found = { license, coverage };
  }
  return found;
}

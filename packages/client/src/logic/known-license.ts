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

  /** Built at the first use: a client that only asks for the status needs none. */
  get entitlements(): Entitlements {
    this.#entitlements ??= entitlementsOf(this.files);
    return this.#entitlements;
  }

  /** All files of a set name the same servers. */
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

/** The licenses that name a server, the one that it has in force first. Empty for a client that trusts any server. */
export type KnownLicenses = readonly KnownLicense[];

/** A claim that `license` covers. */
export interface Licensed {
  readonly license: KnownLicense;
  readonly coverage: Covered;
}

/**
 * The first license that covers the claim, or else why the one in force does not. An earlier license counts because a grant may be older than a
 * reload. The server could show that license anyway, since it names the server.
 */
export function findCover(
  [inForce, ...earlier]: readonly [KnownLicense, ...KnownLicense[]],
  claim: Claim,
  context: CoverageContext,
): Licensed | NotCovered {
  const verdict = checkCoverage(inForce.entitlements, claim, context);
  if (verdict.isCovered) return { license: inForce, coverage: verdict };
  for (const license of earlier) {
    const coverage = checkCoverage(license.entitlements, claim, context);
    if (coverage.isCovered) return { license, coverage };
  }
  return verdict;
}

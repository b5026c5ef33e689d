import type { Ledger, License } from '@lic/core';
import type { Logger, PeerId, Runtime } from '@lic/interfaces';
import { protocolLimits } from '@lic/protocol/internal';
import type { ClientLink, ShownLicense } from '../../edge/clients/client-link.ts';
import { isOverHttp } from '../../edge/clients/over-http.ts';
import type { LicenseService } from './license-service.ts';
import { UndecidedGrants } from './undecided-grants.ts';

export interface SignerGuardParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly self: PeerId;
  readonly ledger: Pick<Ledger, 'summary' | 'licenseTexts'>;
  readonly license: Pick<LicenseService, 'initial' | 'readLicense'>;
}

/** A set of license files, as far as a client's trust depends on it. */
interface SignedSet extends ShownLicense {
  readonly serverKeys: readonly string[];
}

/**
 * Grants nothing to a connection whose client may not trust the active license (guarantee C2
 * Verified licenses). A client that has verified the welcome's license would also accept a later one if that has no
 * new signer, and still names the server that greeted it. Otherwise the connection is closed, and the client verifies
 * the next welcome. Its own check of each grant is not enough: a client that misses the answer would accept the grant
 * from a resume under a later license.
 */
export class SignerGuard {
  readonly undecided: UndecidedGrants;
  readonly #parts: SignerGuardParts;
  #active: SignedSet | undefined;
  /** Licenses that this server has proposed. Later commands are applied under them. */
  readonly #proposed = new Set<SignedSet>();
  /** When a license with a new signer last came into force, monotonic ms. */
  #newSignerMs = -Infinity;

  constructor(parts: SignerGuardParts) {
    this.#parts = parts;
    this.undecided = new UndecidedGrants(parts.ledger);
  }

  /** The hash of the active license. */
  get licenseHash(): string {
    return this.#current.hash;
  }

  /** Whether a queue entry may be older than the signer of the active license. */
  get isSignerNew(): boolean {
    return this.#parts.runtime.monotonic() < this.#newSignerMs + protocolLimits.waitMsMax;
  }

  /** Called when the ledger has another license. */
  follow(): void {
    const before = this.#active;
    this.#active = undefined;
    const { signers } = this.#current;
    if (before !== undefined && !isSubset(signers, before.signers)) this.#newSignerMs = this.#parts.runtime.monotonic();
  }

  /**
   * The license that a welcome with this hash has shown. If the license changed while the welcome was being signed, no
   * signer is known.
   */
  shown(hash: string | null): ShownLicense {
    return hash === this.#current.hash ? this.#current : { hash: hash ?? '', signers: [] };
  }

  /** Runs `commit`, which puts these licenses into force. */
  async installing<Result>(hash: string, licenses: readonly License[], commit: () => Promise<Result>): Promise<Result> {
    const proposed = signedSet(hash, licenses);
    this.#proposed.add(proposed);
    try {
      return await commit();
    } finally {
      this.#proposed.delete(proposed);
    }
  }

  /** Whether a command that grants to this connection may be proposed now. Closes the connection if not. */
  admits(link: ClientLink): boolean {
    let isAdmitted = this.trustsActive(link);
    if (this.#proposed.size > 0) isAdmitted &&= [...this.#proposed].every((set) => this.#trusts(link, set));
    if (isAdmitted || !link.isOpen) return isAdmitted;
    this.#parts.logger.debug('a client must verify a different license', { remote: link.remote });
    link.close();
    return false;
  }

  trustsActive(link: ClientLink): boolean {
    return this.#trusts(link, this.#current);
  }

  #trusts(link: ClientLink, { hash, signers, serverKeys }: SignedSet): boolean {
    const shown = link.shownLicense;
    // HTTP callers verify no license.
    if (shown === undefined || shown.hash === hash || isOverHttp(link)) return true;
    return isSubset(signers, shown.signers) && serverKeys.includes(link.relayedBy ?? this.#parts.self);
  }

  /** The active license; while the triad forms, the license in the file. */
  get #current(): SignedSet {
    if (this.#active !== undefined) return this.#active;
    const { ledger, license } = this.#parts;
    const { licenseHash } = ledger.summary();
    if (licenseHash === null) return signedSet(license.initial.hash, license.initial.licenses);
    const licenses = ledger.licenseTexts().map((text) => license.readLicense(text));
    this.#active = signedSet(licenseHash, licenses);
    return this.#active;
  }
}

function signedSet(hash: string, licenses: readonly License[]): SignedSet {
  const signers = [...new Set(licenses.map(({ signature }) => signature.keyId))];
  return { hash, signers, serverKeys: licenses[0]?.servers.map(({ key }) => key) ?? [] };
}

function isSubset(some: readonly string[], all: readonly string[]): boolean {
  return some.every((one) => all.includes(one));
}

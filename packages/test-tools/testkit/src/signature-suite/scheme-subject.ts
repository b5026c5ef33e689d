import type { SignatureScheme } from '@lic/interfaces';
import type { CapabilityManifest } from '../suite/manifest.ts';
import type { Cases } from '../suite/promise.ts';

/**
 * - `settlesAtOnce`: no promise leaves the microtask queue, so that a simulation with it stays repeatable.
 */
export type SignatureCapability = 'settlesAtOnce';

/** Declares each {@link SignatureCapability} of a scheme. */
export type SignatureCapabilities = CapabilityManifest<SignatureCapability>;

/** Options of {@link testSignatureScheme}. */
export interface SignatureSuiteOptions {
  /** Shown in the cases' names. */
  readonly name: string;
  readonly capabilities: SignatureCapabilities;
  /** Called once. Generating an RSA key is slow, so all cases share a few keys. */
  makeScheme(): SignatureScheme;
  /** Another implementation of the same algorithm: each must accept what the other signs. */
  makeReference?(): SignatureScheme;
}

/** A key pair as {@link SignatureScheme.generate} makes it. */
export type KeyPair = Awaited<ReturnType<SignatureScheme['generate']>>;

/** The context of every group of cases. */
export interface SchemeCaseContext {
  readonly cases: Cases;
  readonly scheme: SignatureScheme;
  /** Two pairs, the same for all cases. */
  readonly keyPairs: () => Promise<readonly [KeyPair, KeyPair]>;
}

import type { PolicyDocument } from '@lic/core';
import type { LicError } from '@lic/interfaces';
import type { Caller } from '@lic/protocol/api';

/** The steps of admin requests and queries that depend on who runs the server. */
export interface AdminHooks {
  /** Resolves when a query may work for another time slice. Without this hook, a query begins immediately. */
  readonly nextQuerySlice?: (() => Promise<void>) | undefined;
  /** Throws a `LicError` if this policy may not be checked or applied. */
  readonly checkPolicy?: (document: PolicyDocument) => void;
  /** May add an administrator before an unknown key is refused. */
  readonly beforeUnknownKey?: (() => Promise<void>) | undefined;
  /** Stores a copy of the ledger's administrators. A change of them is answered only then. */
  readonly keepAdministrators?: (() => Promise<void>) | undefined;
  /** Sentences about who has access besides the named administrators. */
  readonly otherAccess: readonly string[];
  /** What to do about a refusal that needs a newer ledger version. Default: advice on the hold. */
  readonly upgradeAdvice?: string;
  /** Further fields of the answer to `me`. */
  callerDetails(): Partial<Caller>;
  /** The error for a statement whose usage record no leader has confirmed. */
  unconfirmedUsageError(cause: unknown): LicError;
}

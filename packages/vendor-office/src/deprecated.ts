import * as internal from './internal.ts';

/**
 * The name of the file in an office from which its license keys are derived.
 *
 * @deprecated Only the `lic` command needs it.
 */
export const secretName: typeof internal.secretName = internal.secretName;

/**
 * Signs a server's request to the vendor's service with the server's identity.
 *
 * @deprecated Only the `lic` command needs it.
 */
export const withProof: typeof internal.withProof = internal.withProof;

/**
 * Says why a server may not load a new license without an administrator. Undefined if it may.
 *
 * @deprecated Only the `lic` command needs it.
 */
export const whyNotUnattended: typeof internal.whyNotUnattended = internal.whyNotUnattended;

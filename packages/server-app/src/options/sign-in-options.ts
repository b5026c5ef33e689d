import type { AdminRole } from '@lic/core';
import type { IdentityProvider } from '@lic/interfaces';

/** How people sign in through an identity provider (docs/run/seats/sign-in.md). */
export interface SignInOptions {
  readonly provider: IdentityProvider;
  /** The claim with the name that actions are recorded under. A token without it is named by its subject. */
  readonly nameClaim: string;
  /** The claim with a person's groups or roles. Dots lead into nested objects. */
  readonly rolesClaim: string;
  /** For each role, the values of that claim that give it. */
  readonly roles: { readonly [Role in AdminRole]?: readonly string[] | undefined };
  /** How long a user stays signed in. */
  readonly lifetimeMs: number;
  /** The redirect URI that `lic login` listens on. Without a port, it takes a free one. */
  readonly loginRedirect: string;
}

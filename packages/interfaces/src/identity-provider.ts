/** A token of an identity provider whose signature, issuer, audience and expiry were verified. */
export interface VerifiedToken {
  /** A SHA-256 in hex that is the same whenever the token is presented, and reveals nothing of it. */
  readonly id: string;
  /** The provider's id of the person. */
  readonly subject: string;
  readonly claims: Readonly<Record<string, unknown>>;
  /** When the token expires, in UTC milliseconds. */
  readonly expiresAtMs: number;
}

/** The start of a sign-in that ends with a redirect of the person's browser. */
export interface RedirectRequest {
  /** Where the provider sends the browser afterwards. */
  readonly uri: string;
  /** A value that the provider returns in its redirect, so that the client recognizes the sign-in. */
  readonly state: string;
  /** The SHA-256 of the client's verifier, in base64url (RFC 7636). */
  readonly challenge: string;
}

/** The end of a sign-in that began with a {@link RedirectRequest}. */
export interface RedirectResponse {
  readonly uri: string;
  /** The query of the provider's redirect. */
  readonly query: string;
  readonly verifier: string;
}

/** A sign-in that the person completes on another device (RFC 8628). */
export interface DeviceAuthorization {
  /** The page that the person opens, and the code to enter or compare there. */
  readonly url: string;
  readonly userCode: string;
  /** The opaque ticket for {@link IdentityProvider.pollDevice}. It is valid only at the object that has issued it. */
  readonly ticket: string;
  /** The pause between polls. */
  readonly intervalMs: number;
  readonly expiresInMs: number;
}

/**
 * Signs people in at an identity provider, and verifies its tokens. Tokens stay inside the implementation, so a client
 * can't take one to another triad.
 *
 * A sign-in succeeds only with the `binding` that it began with. All methods reject with `PROVIDER_UNREACHABLE` if the
 * provider gives no usable answer, and with `SIGN_IN_REFUSED` if it refuses or its token is not valid.
 */
export interface IdentityProvider {
  /** The provider's name for display, such as `login.example.com`. */
  readonly name: string;
  /** Resolves to the URL that the person's browser has to open. */
  startRedirect(binding: string, request: RedirectRequest): Promise<string>;
  finishRedirect(binding: string, response: RedirectResponse): Promise<VerifiedToken>;
  startDevice(binding: string): Promise<DeviceAuthorization>;
  /**
   * Polls a device sign-in. Returns `pending` until the person has finished, or `slowDown` if the provider also asks
   * for longer pauses.
   */
  pollDevice(binding: string, ticket: string): Promise<VerifiedToken | 'pending' | 'slowDown'>;
}

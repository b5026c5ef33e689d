import { encodeBase64url } from '@lic/core/internal';
import { LicError, type Runtime } from '@lic/interfaces';
import * as z from 'zod/mini';
import { Endpoint, type Fetch } from './endpoint.ts';

/** What a tab keeps while it is at the identity provider. */
export const pendingSignInSchema = z.object({ secret: z.string(), state: z.string(), verifier: z.string() });
export type PendingSignIn = z.infer<typeof pendingSignInSchema>;

/** The server that served the page. Its address is the redirect URI. */
interface Home {
  readonly home: string;
  readonly fetch: Fetch;
}

/**
 * Starts the authorization code flow with PKCE, and resolves to the provider's page. The server talks to the provider,
 * so the page needs no OpenID Connect library and never sees a token.
 */
export async function startFlow(
  { home, fetch }: Home,
  random: Runtime['random'],
): Promise<{ readonly url: string; readonly pending: PendingSignIn }> {
  const randomText = (): string => encodeBase64url(random(32));
  const pending = { secret: randomText(), state: randomText(), verifier: randomText() };
  const digest = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(pending.verifier));
  const redirect = { uri: home, state: pending.state, challenge: encodeBase64url(new Uint8Array(digest)) };
  const { result } = await new Endpoint(fetch, home, pending.secret).admin({ verb: 'signInStart', redirect });
  return { url: result.url, pending };
}

/** Finishes the flow with the query of the provider's redirect. Resolves to the secret, which has a role for now. */
export async function finishFlow(
  { home, fetch }: Home,
  query: URLSearchParams,
  pending: PendingSignIn | undefined,
): Promise<{ readonly secret: string; readonly until: string }> {
  // Otherwise a link could sign the user in as somebody else.
  if (pending === undefined || pending.state !== query.get('state'))
    throw new LicError('SIGN_IN_REFUSED', 'This sign-in was not started in this tab. Sign in again.');
  const flow = { uri: home, query: String(query), verifier: pending.verifier };
  const { result } = await new Endpoint(fetch, home, pending.secret).admin({ verb: 'signInFinish', flow });
  // Only the device flow is told to wait.
  if ('wait' in result) throw new LicError('SIGN_IN_REFUSED', 'The sign-in did not complete. Sign in again.');
  return { secret: pending.secret, until: result.until };
}

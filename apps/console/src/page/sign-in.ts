import { errorCode, errorMessage } from '@lic/interfaces';
import { signal } from '@preact/signals';
import { isPrivate } from '../api/endpoint.ts';
import { finishFlow, type PendingSignIn, pendingSignInSchema, startFlow } from '../api/sign-in-flow.ts';
import { random } from './clock.ts';
import { connection, home, isThroughCommand, signedIn, signedInUntil } from './connection.ts';
import { updateRoute } from './route.ts';
import { stored } from './stored.ts';

const server = { home, fetch: (url: string, init: RequestInit) => fetch(url, init) };
const pending = stored('sessionStorage', `lic.pendingSignIn ${home}`);
/** The view to return to, since a redirect URI has no fragment. */
const returnTo = stored('sessionStorage', `lic.returnTo ${home}`);

/** Why the last sign-in or sign-out has failed. */
export const signInFailure = signal<string | undefined>(undefined);
/** The page waits for a step of a sign-in. */
export const isSigningIn = signal(false);

/** A secret is asked for or made only if neither the page nor its requests can be read or changed in transit. */
export function maySignIn(): boolean {
  const { me, endpoint } = connection.current;
  return me.maySendToken && isPrivate(location.href) && isPrivate(endpoint.address) && !isThroughCommand();
}

/** Whether the token of this tab is of a sign-in, rather than a pasted secret. */
export const usesSignIn = (): boolean =>
  connection.token.value !== undefined && connection.token.value === signedIn.read();

/** Sends the browser to the identity provider. */
export function signInAtProvider(): Promise<void> {
  return reportingFailure(async () => {
    const started = await startFlow(server, random).catch((error: unknown) => {
      const { address } = connection.current.endpoint;
      if (errorCode(error) !== 'NO_ANSWER' || address === home) throw error;
      // The server of this page is lost, so the provider has to return to another one.
      return { url: `${address}?sign-in${location.hash}`, pending: undefined };
    });
    pending.write(JSON.stringify(started.pending));
    returnTo.write(location.hash);
    location.assign(started.url);
  });
}

/** Ends a sign-in at the servers and in all tabs. A pasted secret is only forgotten. */
export async function signOut(): Promise<void> {
  signInFailure.value = undefined;
  if (usesSignIn()) {
    signedIn.write(undefined);
    signedInUntil.write(undefined);
    if (!connection.current.isTokenUnused)
      await connection.admin({ verb: 'signOut' }).catch((error: unknown) => {
        signInFailure.value = `This browser is signed out, but the session stays valid on the servers until it expires. ${errorMessage(error)}`;
      });
  }
  connection.setToken(undefined);
}

/** Acts on the query of the page's address: the provider's redirect, or `?sign-in`. */
export function continueSignIn(): void {
  const query = new URLSearchParams(location.search);
  const isRedirect = query.has('state') && (query.has('code') || query.has('error'));
  if (!isRedirect && !query.has('sign-in')) return;
  // A reload, the back button or a shared link must not repeat it.
  history.replaceState(null, '', location.pathname + (isRedirect ? (returnTo.read() ?? '') : location.hash));
  returnTo.write(undefined);
  updateRoute();
  if (isRedirect) void reportingFailure(() => finish(query));
  else signInOnceConnected();
}

async function finish(query: URLSearchParams): Promise<void> {
  const { secret, until } = await finishFlow(server, query, takePending());
  signedInUntil.write(until);
  signedIn.write(secret);
  connection.setToken(secret);
}

function takePending(): PendingSignIn | undefined {
  const text = pending.read();
  pending.write(undefined);
  return text === undefined ? undefined : pendingSignInSchema.parse(JSON.parse(text));
}

function signInOnceConnected(): void {
  const stop = connection.session.subscribe((session) => {
    if (session === undefined) return;
    stop();
    if (session.me.role === null && session.me.signIn !== undefined && maySignIn()) void signInAtProvider();
  });
}

async function reportingFailure(step: () => Promise<void>): Promise<void> {
  if (isSigningIn.value) return;
  signInFailure.value = undefined;
  isSigningIn.value = true;
  await step().catch((error: unknown) => {
    signInFailure.value = `Sign-in failed. ${errorMessage(error)}`;
  });
  isSigningIn.value = false;
}

import { mayActAs } from '@lic/core/internal';
import type { Me } from '@lic/http-api/internal';
import { Rest } from '../api/rest.ts';
import { TriadConnection } from '../api/triad-connection.ts';
import { clock } from './clock.ts';
import { stored } from './stored.ts';

export type Role = NonNullable<Me['role']>;

/** Where the page was loaded from, with a slash at its end. */
export const home = new URL('.', location.href).href;

// A proxy may serve the consoles of several triads from one origin, so keys include `home`.
const tokenSource = stored('sessionStorage', `lic.tokenSource ${home}`);
const signedInKey = `lic.signIn ${home}`;
/** The secret of a sign-in, which all tabs share. Unlike a pasted secret, it expires within days. */
export const signedIn = stored('localStorage', signedInKey);
export const signedInUntil = stored('localStorage', `lic.signInUntil ${home}`);

/** The one connection of this tab. */
export const connection = new TriadConnection({
  home,
  fetch: (url, init) => fetch(url, init),
  clock,
});
export const rest = new Rest(connection, clock);

/** Whether the vendor hosts the seats. The page then has nothing about servers or license files. */
export const isHosted = (): boolean => connection.hosted.value !== undefined;

/** Whether the leader runs the previous release, which refuses parameters that it does not know. */
export const isPreviousRelease = (): boolean => connection.status.value?.policyRevision === undefined;

/**
 * Whether the user has this role or one that includes it. This only decides what the page offers; the servers enforce roles.
 */
export function hasRole(needed: Role): boolean {
  const { role } = connection.current.me;
  return role !== null && mayActAs(role, needed);
}

/** Whether `lic console` serves the page. It passes its secret in the URL, lists no servers, and has a fixed role. */
export function isThroughCommand(): boolean {
  return tokenSource.read() === 'address' && connection.current.me.origins.length === 0;
}

/** Connects, with the token of this tab, or else that of the browser's sign-in. */
export function keepConnected(): void {
  // Servers count an expired secret as a wrong one.
  if (Date.parse(signedInUntil.read() ?? '') <= clock.now()) signedIn.write(undefined);
  const kept = stored('sessionStorage', `lic.token ${home}`);
  connection.setToken(takeTokenFromAddress() ?? kept.read() ?? signedIn.read());
  connection.token.subscribe((token) => kept.write(token === signedIn.read() ? undefined : token));
  addEventListener('storage', ({ key }) => {
    if (key === signedInKey && kept.read() === undefined) connection.setToken(signedIn.read());
  });
  addEventListener('hashchange', () => {
    const token = takeTokenFromAddress();
    if (token !== undefined) connection.setToken(token);
  });
  shareSecretOfCommand();
  restWhileUnused();
}

/** A new tab has no `sessionStorage`, so it asks the open tabs of the same `lic console` for the secret. */
function shareSecretOfCommand(): void {
  const tabs = new BroadcastChannel('lic.console');
  tabs.addEventListener('message', ({ data }: MessageEvent<{ readonly secret?: string }>) => {
    const token = connection.token.value;
    if (data.secret === undefined) {
      if (connection.session.value !== undefined && isThroughCommand()) tabs.postMessage({ secret: token });
    } else if (connection.outage.value?.isRefused && data.secret !== token) {
      tokenSource.write('address');
      connection.setToken(data.secret);
    }
  });
  connection.outage.subscribe((outage) => outage?.isRefused && tabs.postMessage({}));
}

function restWhileUnused(): void {
  const look = () => rest.setHidden(document.hidden);
  document.addEventListener('visibilitychange', look);
  for (const type of ['pointermove', 'pointerdown', 'keydown', 'wheel', 'focusin'])
    addEventListener(type, () => rest.noteInput(), { capture: true, passive: true });
  look();
}

/** `lic console` puts its secret into the URL. It is removed from there, so that a shared link does not contain it. */
function takeTokenFromAddress(): string | undefined {
  const token = /^#token=([\w-]+)$/.exec(location.hash)?.[1];
  if (token === undefined) return undefined;
  tokenSource.write('address');
  history.replaceState(null, '', location.pathname);
  return token;
}

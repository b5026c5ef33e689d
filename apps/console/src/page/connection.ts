import type { Me } from '@lic/http-api';
import type { Timer } from '@lic/interfaces';
import { TriadConnection } from '../api/triad-connection.ts';
import { clock } from './clock.ts';
import { stored } from './stored.ts';

export type Role = NonNullable<Me['role']>;
const ranks: Record<Role, number> = { viewer: 1, operator: 2, admin: 3 };

/** A tab that is hidden for so long gives up its connection. */
const hiddenMs = 10_000;
const tokenSource = stored('sessionStorage', 'lic.tokenSource');

/** The one connection of this tab. */
export const connection = new TriadConnection({
  home: new URL('.', location.href).href,
  fetch: (url, init) => fetch(url, init),
  clock,
});

/** Whether the reader has this role or a higher one. It decides what is offered; the servers decide what is done. */
export function hasRole(needed: Role): boolean {
  const { role } = connection.current.me;
  return role !== null && ranks[role] >= ranks[needed];
}

/** `lic console` gives its secret in the address, names no servers, and has the right that it was started with. */
export function isThroughCommand(): boolean {
  return tokenSource.read() === 'address' && connection.current.me.origins.length === 0;
}

/** Connects, with the token of this tab. */
export function keepConnected(): void {
  const kept = stored('sessionStorage', 'lic.token');
  connection.setToken(takeTokenFromAddress() ?? kept.read());
  connection.token.subscribe(kept.write);
  addEventListener('hashchange', () => {
    const token = takeTokenFromAddress();
    if (token !== undefined) connection.setToken(token);
  });
  restWhileHidden();
}

/** A browser has six connections to a server for all its tabs, and each stream takes one. */
function restWhileHidden(): void {
  let timer: Timer | undefined;
  const look = () => {
    timer?.cancel();
    if (document.hidden) timer = clock.setTimer(hiddenMs, () => connection.stop());
    else if (connection.isStopped) connection.start();
  };
  document.addEventListener('visibilitychange', look);
  look();
}

/** `lic console` puts its secret into the address. It must not stay there, where it would be copied with a link. */
function takeTokenFromAddress(): string | undefined {
  const token = /^#token=([\w-]+)$/.exec(location.hash)?.[1];
  if (token === undefined) return undefined;
  tokenSource.write('address');
  history.replaceState(null, '', location.pathname);
  return token;
}

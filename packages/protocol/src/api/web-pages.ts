import type { RemoteEnd, RequestedHost } from '@lic/interfaces';
import { anyOrigin, originFrom } from './origin.ts';

/** What a caller may do: nothing, all but administration, or all that its secret allows. */
export type PageRight = 'none' | 'read' | 'administer';

/** What a request or a connection shows about the web page that may be behind it. */
export type WebCaller = Pick<RemoteEnd, 'origin' | 'requested'>;

/** The facts of a site that decide about web pages. */
export interface WebSite {
  /** The setting `origins`. */
  readonly origins?: readonly string[] | undefined;
  readonly servers?: readonly { readonly name: string; readonly addresses: readonly string[] }[] | undefined;
  /** The addresses that this server has bound. */
  readonly listen?: readonly string[] | undefined;
}

interface Place {
  readonly hostname: string;
  readonly port: string;
}

/** Ports that an origin leaves out (RFC 6454, 6.2). Some libraries send the `ws:` address that they have dialled. */
const usualPorts: Readonly<Record<string, string>> = { 'http:': '80', 'ws:': '80', 'https:': '443', 'wss:': '443' };
const ipAddress = /^([\d.]+|\[[\da-f:.]+\])$/;

/**
 * The rule for web pages, on WebSockets and HTTP alike. A browser names the page in `Origin`, except in a GET of the
 * page's own origin. By DNS rebinding, any page can make a server its own origin, and only the host that it has asked
 * for tells it from the server's console or a program.
 */
export function rightOfPage({ origin, requested }: WebCaller, site: WebSite): PageRight {
  const listed = (site.origins ?? []).flatMap((entry) => originFrom(entry) ?? []);
  const mayBeRebound = requested !== undefined && !isTrustedHost(requested, listed, site);
  const isOpen = listed.includes(anyOrigin);
  if (origin === undefined) return mayBeRebound && !isOpen ? 'none' : 'administer';

  const isListed = origin !== anyOrigin && listed.includes(originFrom(origin) ?? '');
  const isOwn = requested !== undefined && !mayBeRebound && isSameOrigin(origin, requested);
  if (isListed || isOwn || isOfServer(origin, site)) return 'administer';
  return isOpen ? 'read' : 'none';
}

/** A rebound name fails the check of the certificate, and a proxy decides for itself which names it serves. */
function isTrustedHost(requested: RequestedHost, listed: readonly string[], site: WebSite): boolean {
  if (requested.isEncrypted || requested.isProxied) return true;
  const hostname = placeOf(`http://${requested.host}`)?.hostname;
  if (hostname === undefined) return false;
  if (ipAddress.test(hostname)) return true;
  const { servers = [], listen = [] } = site;
  const urls = [...listed, ...listen, ...servers.flatMap(({ addresses }) => addresses)];
  return (
    urls.some((url) => placeOf(url)?.hostname === hostname) ||
    servers.some(({ name }) => name.toLowerCase() === hostname)
  );
}

/** A page with TLS may reach a port without it through a proxy, but a page without TLS is never a TLS port's own. */
function isSameOrigin(origin: string, { host, isEncrypted }: RequestedHost): boolean {
  const scheme = (isEncrypted ? /^(https|wss):/ : /^(https?|wss?):/).exec(origin)?.[0];
  return scheme !== undefined && isSamePlace(origin, `${scheme}//${host}`);
}

function isOfServer(origin: string, { servers = [] }: WebSite): boolean {
  return servers.some(({ addresses }) => addresses.some((address) => isSamePlace(origin, address)));
}

function isSamePlace(url: string, otherUrl: string): boolean {
  const place = placeOf(url);
  const other = placeOf(otherUrl);
  if (place === undefined || other === undefined) return false;
  return place.port !== '' && place.port === other.port && place.hostname === other.hostname;
}

function placeOf(url: string): Place | undefined {
  if (!URL.canParse(url)) return undefined;
  const { protocol, hostname, port } = new URL(url);
  const name = hostname.toLowerCase().replace(/\.$/, '');
  // People type `localhost` for servers that are known as 127.0.0.1.
  return { hostname: name === 'localhost' ? '127.0.0.1' : name, port: port || (usualPorts[protocol] ?? '') };
}

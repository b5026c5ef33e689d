/** The configured origins. They are read at each use, since the configuration may be reloaded. */
interface OriginOptions {
  readonly origins?: readonly string[] | undefined;
}

/** The servers of the triad. */
interface Roster {
  readonly servers: readonly { readonly addresses: readonly string[] }[];
}

/** Ports that an origin leaves out (RFC 6454, 6.2). */
const usualPorts: Readonly<Record<string, string>> = { 'http:': '80', 'https:': '443' };

/**
 * Decides which web pages may connect, and which may administer. A browser sends the page's origin, so a foreign page
 * can't act on behalf of its visitor.
 */
export class WebPages {
  readonly #options: OriginOptions;
  readonly #roster: Roster;

  constructor(options: OriginOptions, roster: Roster) {
    this.#options = options;
    this.#roster = roster;
  }

  /** Whether clients in this page are served. If no origins are configured, all pages are served. */
  mayConnect(origin: string): boolean {
    return this.#options.origins === undefined || this.mayAdminister(origin);
  }

  /**
   * Whether administrative requests are accepted from this page: only if it is listed, or comes from a server of the
   * triad.
   */
  mayAdminister(origin: string): boolean {
    return this.#options.origins?.includes(origin) === true || this.#isOfServer(origin);
  }

  #isOfServer(origin: string): boolean {
    if (!URL.canParse(origin)) return false;
    const { protocol, hostname, port } = new URL(origin);
    const end = `://${hostname}:${port === '' ? usualPorts[protocol] : port}`;
    return this.#roster.servers.some(({ addresses }) =>
      addresses.some((address) => address.slice(address.indexOf(':')).toLowerCase() === end),
    );
  }
}

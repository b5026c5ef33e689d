import { connect, isIP, type Socket } from 'node:net';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import type { Resolver } from '@lic/runtime/internal/name-lookup';
import {
  Client,
  type Entry,
  type Filter,
  InsufficientAccessError,
  InvalidDNSyntaxError,
  NoSuchObjectError,
  ResultCodeError,
  type SearchResult,
} from 'ldapts';
import { type LdapOptions, ldapLimits } from './options.ts';

/** RFC 4511, section 4.1.10. ldapts has no class for it. */
const referralCode = 10;

/** Whether a server has pointed to another one. That is never followed, since the other would get the password. */
export function isReferral(error: unknown): boolean {
  return error instanceof ResultCodeError && error.code === referralCode;
}

/** The part of the tree that a search covers. */
export interface SearchArea {
  readonly base: string;
  readonly scope: 'base' | 'one' | 'sub';
}

/** The host of a URL, without the brackets of an IPv6 address. */
export const hostOf = (url: string): string => new URL(url).hostname.replace(/^\[(.*)\]$/, '$1');

/**
 * One TLS connection to one server, which is never opened again. Left to itself, ldapts would reconnect after a lost
 * connection without repeating StartTLS, and send the password in clear text.
 */
export class LdapConnection {
  /** Rejects once the connection has ended, whatever ldapts still waits for. */
  readonly lost: Promise<never>;
  readonly #options: LdapOptions;
  readonly #client: Client;
  readonly #tls: ConnectionOptions;
  readonly #needsStartTls: boolean;
  #socket: Socket | undefined;
  #end: (reason: Error) => void = () => {};

  /** @param lookup Answers immediately, since the timeouts here are the server's. */
  constructor(url: string, options: LdapOptions, lookup: Resolver) {
    const { protocol, port } = new URL(url);
    const host = hostOf(url);
    this.#options = options;
    this.#needsStartTls = protocol === 'ldap:';
    // `rejectUnauthorized` is stated, because an environment variable can change its default.
    const verified = { host, rejectUnauthorized: true, ...(options.ca !== undefined && { ca: options.ca }) };
    this.#tls = { ...verified, ...(isIP(host) === 0 && { servername: host }) };
    this.lost = new Promise((_resolve, reject) => {
      this.#end = reject;
    });
    this.lost.catch(() => {});
    const open = this.#needsStartTls
      ? { createConnection: () => this.#only(() => connect({ host, port: Number(port || 389), lookup })) }
      : {
          createSecureConnection: () =>
            this.#only(() => connectTls({ ...this.#tls, port: Number(port || 636), lookup })),
        };
    this.#client = new Client({ url, timeout: ldapLimits.requestMsMax, ...open });
  }

  /** Connects, verifies the server, and only then binds. */
  async open(): Promise<void> {
    const { runtime, bind } = this.#options;
    const timer = runtime.setTimer(ldapLimits.connectMsMax, () => this.close('the request timed out'));
    const secured = this.#needsStartTls ? this.#client.startTLS({ ...this.#tls }) : Promise.resolve();
    const bound = secured.then(() => this.#client.bind(bind?.dn ?? '', bind?.password ?? ''));
    await Promise.race([bound, this.lost]).finally(() => timer.cancel());
  }

  /** Undefined if there is no such entry. */
  async entry(dn: string, attributes: readonly string[]): Promise<Entry | undefined> {
    try {
      return (await this.#client.search(dn, { scope: 'base', attributes: [...attributes] })).searchEntries[0];
    } catch (error) {
      if (error instanceof NoSuchObjectError) return undefined;
      throw error;
    }
  }

  /** An entry that a group lists. Undefined if this server does not show it, for whatever reason of that one entry. */
  async member(dn: string, attributes: readonly string[]): Promise<Entry | undefined> {
    try {
      return await this.entry(dn, attributes);
    } catch (error) {
      if (isReferral(error) || error instanceof InsufficientAccessError || error instanceof InvalidDNSyntaxError)
        return undefined;
      throw error;
    }
  }

  /**
   * Whether access rules hide an attribute that a search has omitted. Comparing an absent attribute is an error of its
   * own, whereas a comparison with a hidden one is either refused or answered.
   */
  async hides(dn: string, attribute: string): Promise<boolean> {
    try {
      await this.#client.compare(dn, attribute, 'cn=any');
      return true;
    } catch (error) {
      if (error instanceof ResultCodeError) return error instanceof InsufficientAccessError;
      throw error;
    }
  }

  /** Any one matching entry under the base. Undefined if there is none, or if the server's limits refuse the search. */
  async sample(filter: Filter, attributes: readonly string[]): Promise<Entry | undefined> {
    try {
      const request = { filter, attributes: [...attributes], sizeLimit: 1 };
      return (await this.#client.search(this.#options.base, request)).searchEntries[0];
    } catch (error) {
      if (error instanceof ResultCodeError) return undefined;
      throw error;
    }
  }

  /** All matching entries under the base. */
  async *search(filter: Filter, attributes: readonly string[]): AsyncGenerator<Entry> {
    const area: SearchArea = { base: this.#options.base, scope: 'sub' };
    for await (const page of this.pages(area, filter, attributes)) yield* page.searchEntries;
  }

  /** The matching entries and the referrals in an area. It sets no `sizeLimit`: ldapts would hide a truncated result. */
  pages({ base, scope }: SearchArea, filter: Filter, attributes: readonly string[]): AsyncIterable<SearchResult> {
    const request = { scope, filter, attributes: [...attributes], paged: { pageSize: ldapLimits.pageEntries } };
    return this.#client.searchPaginated(base, request);
  }

  close(why = 'the connection was closed'): void {
    this.#end(new Error(why));
    this.#socket?.destroy();
  }

  #only<Opened extends Socket>(open: () => Opened): Opened {
    if (this.#socket !== undefined) throw new Error('the connection was lost');
    const socket = open();
    this.#socket = socket;
    // After the handlers of ldapts, whose error says more, such as that of a certificate.
    socket.once('close', () => this.#options.runtime.setTimer(0, () => this.close('the connection was lost')));
    return socket;
  }
}

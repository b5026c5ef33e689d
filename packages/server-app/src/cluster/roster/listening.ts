import type { Transport } from '@lic/interfaces';
import * as z from 'zod';

/** How a server accepts connections at the addresses that a license or a configuration has for it. */
export const listeningSchema = z.object({
  /**
   * The plain schemes whose ports use TLS on that server: `tcp` if the server listens on `tls`, and on no `tcp`
   * address.
   */
  encrypted: z.array(z.string()).readonly(),
  /** Whether these ports accept connections without TLS as well. */
  acceptsPlain: z.boolean(),
});

export type Listening = z.infer<typeof listeningSchema>;

/** Maps each plain scheme to its TLS scheme, such as `tcp` to `tls`. */
export type SchemePairs = ReadonlyMap<string, string>;

/** The default for servers that don't report how they listen: their addresses are used as written. */
export const listensAsWritten: Listening = { encrypted: [], acceptsPlain: false };

export function schemePairsOf(transports: readonly Transport[]): SchemePairs {
  return new Map(transports.flatMap(({ withTls = {} }) => Object.entries(withTls)));
}

export const schemeOf = (address: string): string => address.slice(0, Math.max(0, address.indexOf(':')));

/** Describes a server by the addresses that it binds. */
export function listeningOn(listen: readonly string[], acceptsPlain: boolean, pairs: SchemePairs): Listening {
  const bound = new Set(listen.map(schemeOf));
  const encrypted = [...pairs].flatMap(([plain, withTls]) => (bound.has(withTls) && !bound.has(plain) ? [plain] : []));
  return { encrypted, acceptsPlain };
}

/**
 * The addresses at which a server can be reached: its TLS addresses first, then its plain addresses if it accepts plain
 * connections.
 */
export function reachableAt(written: readonly string[], { encrypted, acceptsPlain }: Listening, pairs: SchemePairs) {
  const withTls = written.map((address) =>
    encrypted.includes(schemeOf(address)) ? withScheme(address, pairs.get(schemeOf(address))) : address,
  );
  const plain = withTls.map((address) => {
    const scheme = encrypted.find((one) => pairs.get(one) === schemeOf(address));
    return withScheme(address, scheme);
  });
  return [...new Set([...withTls, ...(acceptsPlain ? plain : [])])];
}

export function withScheme(address: string, scheme = schemeOf(address)): string {
  return `${scheme}${address.slice(schemeOf(address).length)}`;
}

/** An HTTP proxy, as its URL names it. */
export interface ProxyUrl {
  /** An IPv6 address has no brackets. */
  readonly host: string;
  readonly port: number;
  /** `user:password` in base64, as Basic authentication sends it. Undefined without a user. */
  readonly credentials: string | undefined;
}

/**
 * Parses `[http://][user[:password]@]host[:port][/]` (docs/reference/client-calls.md, An HTTP proxy). For any other
 * text it returns the problem, which never quotes the text.
 */
export function parseProxyUrl(text: string): ProxyUrl | { readonly problem: string } {
  const trimmed = text.trim();
  if (/[^ -~\u0080-\uffff]/.test(trimmed)) return { problem: 'it has a control character' };
  const scheme = /^[a-z][a-z\d+.-]*:\/\//i.exec(trimmed)?.[0];
  if (scheme !== undefined && scheme.toLowerCase() !== 'http://')
    return { problem: 'only http:// proxies are supported' };
  const rest = trimmed.slice(scheme?.length);
  // `URL` gets no credentials, since it would end them at `#`, `?`, `/` or `\`.
  const at = rest.lastIndexOf('@');
  const address = rest.slice(at + 1);
  const isPlain = /^[^\s/\\?#]+\/?$/.test(address) && URL.canParse(`http://${address}`);
  const url = isPlain ? new URL(`http://${address}`) : undefined;
  if (url === undefined || url.port === '0') return { problem: 'it does not end with a valid host and port' };
  return {
    host: url.hostname.replace(/^\[(.*)\]$/, '$1'),
    port: Number(url.port || 80),
    credentials: at === -1 ? undefined : basicCredentials(rest.slice(0, at)),
  };
}

function basicCredentials(written: string): string | undefined {
  if (written === '' || written.startsWith(':')) return undefined;
  const utf8 = new TextEncoder().encode(written.includes(':') ? written : `${written}:`);
  const bytes = Array.from(utf8, (byte) => String.fromCharCode(byte)).join('');
  return btoa(bytes.replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16))));
}

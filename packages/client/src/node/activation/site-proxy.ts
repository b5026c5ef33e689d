import { isLicError } from '@lic/interfaces';
import { isLoopbackUrl } from '@lic/interfaces/internal';
import { httpProxy } from '@lic/sockets/node';
import { orError } from '../../errors.ts';
import type { VendorProxy } from './vendor-request.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** The variables of this process. A setuid or setgid program has none, since its caller has chosen them. */
const trustedEnvironment = (): Environment =>
  process.getuid?.() === process.geteuid?.() && process.getgid?.() === process.getegid?.() ? process.env : {};

/** Returns the proxy that the variables name for a service (docs/reference/activation.md, The proxy). */
export function siteProxy(
  service: URL,
  env = trustedEnvironment(),
  otherwise = '',
): { readonly url: string; readonly proxy: VendorProxy } | undefined {
  const exempt = (env['no_proxy'] || env['NO_PROXY'] || '').toLowerCase().split(/[\s,]+/);
  if (isLoopbackUrl(service) || exempt.some((entry) => matches(entry, service))) return undefined;
  for (const url of [env['https_proxy'] ?? '', env['HTTPS_PROXY'] ?? '', otherwise]) {
    const proxy = orError(() => httpProxy(url));
    if (proxy !== undefined && !isLicError(proxy)) return { url, proxy };
  }
  return undefined;
}

function matches(entry: string, { hostname, port }: URL): boolean {
  const ending = `.${entry.replace(/^\*?\./, '')}`;
  const names = [hostname, `${hostname}:${port || 443}`, hostname.replace(/^\[(.*)\]$/, '$1')];
  return entry === '*' || (ending !== '.' && names.some((name) => `.${name}`.endsWith(ending)));
}

import { isLoopbackUrl } from '@lic/runtime/internal/addresses';
import { parseProxyUrl } from '@lic/sockets/internal/proxy-url';
import { httpProxy } from '@lic/sockets/node';
import { type Environment, trustedEnvironment } from './trusted-environment.ts';
import type { VendorProxy } from './vendor-request.ts';

/** What the variables say about the way to a host. */
export interface SiteProxy {
  /** The proxy, and the value that names it. */
  readonly found?: { readonly url: string; readonly proxy: VendorProxy } | undefined;
  /** The variables that were skipped because their values can't be used. */
  readonly ignored: readonly string[];
  /** What could help if no proxy was found and the host does not answer. Undefined for a host that needs no proxy. */
  readonly advice?: string | undefined;
}

/** Chooses the proxy that the variables name for a service (docs/reference/activation.md, The proxy). */
export function siteProxy(service: URL, env: Environment = trustedEnvironment(), otherwise = ''): SiteProxy {
  const exempt = (env['no_proxy'] || env['NO_PROXY'] || '').toLowerCase().split(/[\s,]+/);
  if (isLoopbackUrl(service) || exempt.some((entry) => matches(entry, service))) return { ignored: [] };
  const ignored: string[] = [];
  const causes: string[] = [];
  for (const name of ['https_proxy', 'HTTPS_PROXY']) {
    const url = env[name];
    if (url === undefined || url.trim() === '') continue;
    const parsed = parseProxyUrl(url);
    if (!('problem' in parsed)) return { found: { url, proxy: httpProxy(url)! }, ignored };
    ignored.push(name);
    causes.push(`${name} is ignored: ${parsed.problem}.`);
  }
  if (!('problem' in parseProxyUrl(otherwise)))
    return { found: { url: otherwise, proxy: httpProxy(otherwise)! }, ignored };
  return { ignored, advice: causes.join(' ') || 'If this network requires a proxy, set HTTPS_PROXY.' };
}

function matches(entry: string, { hostname, port }: URL): boolean {
  const ending = `.${entry.replace(/^\*?\./, '')}`;
  const names = [hostname, `${hostname}:${port || 443}`, hostname.replace(/^\[(.*)\]$/, '$1')];
  return entry === '*' || (ending !== '.' && names.some((name) => `.${name}`.endsWith(ending)));
}

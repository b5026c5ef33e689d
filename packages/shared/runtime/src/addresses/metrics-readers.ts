import type { HttpExchange } from '@lic/interfaces';
import { isLoopback, isLoopbackUrl } from './loopback.ts';

/**
 * Why a request may not read the metrics of a vendor's service, or undefined if it may.
 *
 * @param readers The addresses of `--metrics-from`. Default: programs on this machine.
 */
export function metricsRefusal(
  { address, headers, isEncrypted, isConfidential }: HttpExchange,
  readers: { has(address: string): boolean } | undefined,
): string | undefined {
  // A loopback address that a proxy has named is on the proxy's machine, which may be another one.
  const isLocal = isConfidential === undefined && isLoopback(address);
  if (!(readers?.has(address) ?? isLocal)) return 'Metrics are available only to the addresses in --metrics-from.';
  // By DNS rebinding, a web page in a browser on this machine reaches loopback under its own host name.
  const url = `http://${headers['host'] ?? 'localhost'}`;
  if (readers !== undefined || isEncrypted || (URL.canParse(url) && isLoopbackUrl(new URL(url)))) return undefined;
  return `Without TLS, metrics are available only at localhost or a loopback address. To allow other host names, add: --metrics-from ${address}`;
}

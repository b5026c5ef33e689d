import type { LicenseServer } from '../license.ts';

/** The host and port of an address, in one spelling. Two servers can't listen there, whatever their schemes. */
export function endpointOf(address: string): string {
  const colon = address.lastIndexOf(':');
  const host = address.slice(address.indexOf('//') + 2, colon);
  // URL has one spelling for each IP address.
  const name = URL.canParse(`http://${host}`) ? new URL(`http://${host}`).hostname : host.toLowerCase();
  return `${name.replace(/\.$/, '')}:${Number(address.slice(colon + 1))}`;
}

/** A warning for each address that several servers have. It is no error, since a configuration can override them. */
export function sharedAddresses(servers: readonly Pick<LicenseServer, 'name' | 'address'>[]): string[] {
  const endpoints = servers.map(({ address }) => endpointOf(address));
  return [...new Set(endpoints)].flatMap((endpoint) => {
    const names = servers.filter((_, at) => endpoints[at] === endpoint).map(({ name }) => name);
    if (names.length === 1) return [];
    return `The servers ${names.join(', ')} have the same address, ${endpoint}, so only one of them can be reached.`;
  });
}

import { endpointOf } from '@lic/core/internal';
import { type Notice, notice } from '@lic/protocol';
import type { ServerFacts } from '../../cluster/replica/server-facts.ts';
import type { AddressFindings } from '../watchers/address-check.ts';

/** The facts of a server that answers, for a report. */
export interface KnownServer extends ServerFacts, AddressFindings {}

/** The notices about one server. `active`: the hash of the active license; null if that is not known for sure. */
export function noticesOfServer(server: KnownServer, active: string | null): readonly Notice[] {
  const { noticeDetails, licenseHash, closed, refusal } = server;
  // A server that still reads the log compares its file with an earlier license.
  const own = noticeDetails
    .filter(({ code }) => code !== 'LICENSE_NOT_LOADED' || licenseHash === active)
    // A server of 1.1.0 also reports this notice as its own, but the report has one for all servers.
    .filter(({ code }) => code !== 'UPGRADE_HELD');
  const notices: Notice[] = [];
  if (closed.length > 0) notices.push(unreachableNotice(server));
  if (refusal !== undefined) {
    const text = `The server's certificate at ${refusal.address} was rejected (${refusal.detail}). If another server restarts, it will be unable to reconnect to this address.`;
    notices.push(notice('CERTIFICATE_REFUSED', text));
  }
  return [...notices, ...own];
}

/** A firewall's refusal looks like a closed port, so only the server's own `listen` tells them apart. */
function unreachableNotice({ closed, listen }: KnownServer): Notice {
  const bound = new Set(listen.map(endpointOf));
  const isBoundAt = (endpoint: string, host: string): boolean => bound.has(endpoint.replace(/^.*:/, `${host}:`));
  const endpoints = closed.map(endpointOf);
  const needIPv4 = endpoints.filter((one) => !bound.has(one) && !isBoundAt(one, '[::]'));
  const where = closed.join(' and ');
  if (!needIPv4.every((one) => !one.startsWith('[') && isBoundAt(one, '0.0.0.0')))
    return notice('ADDRESS_UNREACHABLE', `The server is running, but is not accepting connections at ${where}.`);
  const advice = `Open the port in all firewalls, and check that the address points to the server's host${needIPv4.length > 0 ? ' over IPv4' : ''}.`;
  return notice('ADDRESS_UNREACHABLE', `The server is listening, but connections to ${where} are rejected.`, {
    advice,
  });
}

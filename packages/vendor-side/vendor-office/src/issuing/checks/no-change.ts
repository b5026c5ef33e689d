import type { Cause } from '../../causes/cause.ts';
import type { Order } from '../../input/order.ts';
import type { RequestedServer } from '../../input/request.ts';
import type { LicenseEntry } from '../../journal/entries.ts';

/** The cause for an order without steps. Whoever gives only requests has meant to change the servers. */
export function whyNoChange({ customer, requests = [] }: Order, { servers, sale, file }: LicenseEntry): Cause {
  const requested = requests.flatMap((request) => request.servers);
  const isAboutServers = requested.length > 0 && servers.length > 0;
  // A sale has no file that the vendor could send again.
  if (!isAboutServers) return { code: 'noChange', customer, ...(sale === undefined && { file }) };

  const unlicensed = requested.filter((server) => !isLicensed(server, servers));
  if (unlicensed.length === 0) return { code: 'requestedServersLicensed', customer, file };
  const names = unlicensed.map(({ address }) => address);
  return { code: 'requestedServersUnlicensed', customer, names, isTriad: servers.length > 1 };
}

function isLicensed(requested: RequestedServer, licensed: LicenseEntry['servers']): boolean {
  return licensed.some(({ key, address, hostId }) => {
    const allowsHost = hostId === undefined || hostId === requested.hostId;
    return key === requested.key && address === requested.address && allowsHost;
  });
}

import type { Client, Grant } from '@lic/client';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { ownBuild } from '../build.ts';
import type { AddressOrder } from '../failover/address-order.ts';
import type { Contender, ContenderClient, Transport } from './contender.ts';

/** `tls` for a triad that has TLS, else `tcp`. */
export function streamTransport(triad: TriadUnderTest): 'tls' | 'tcp' {
  return triad.addresses('tls').length > 0 ? 'tls' : 'tcp';
}

/** A client of the triad that knows all three servers. */
export function triadClient(
  triad: TriadUnderTest,
  user: string,
  transport: Transport = streamTransport(triad),
  build = ownBuild,
  order: AddressOrder = 'by rank',
): Client {
  const addresses = triad.addresses(transport);
  return build.createClient({
    servers: order === 'reversed' ? addresses.toReversed() : addresses,
    transports: [transport === 'ws' ? build.ws() : build.tcp()],
    vendorKey: triad.vendorKey,
    identity: { user, host: 'bench' },
    controlWaitMs: 30_000,
  });
}

/** Clients that alternate checkouts and checkins. Each is one command. */
export function triadContender(
  triad: TriadUnderTest,
  transport: Transport,
  build = ownBuild,
  order?: AddressOrder,
): Contender {
  let clients = 0;
  return {
    name: 'triad',
    transport,
    connect: async (): Promise<ContenderClient> => {
      const client = triadClient(triad, `${transport}-${++clients}`, transport, build, order);
      // Opens the session before the measurement starts.
      await client.withLicense('compare', () => {});
      let grant: Grant | undefined;
      return {
        commit: async () => {
          if (grant === undefined) grant = await client.checkout('compare');
          else {
            const held = grant;
            grant = undefined;
            await held.checkin();
          }
        },
        close: () => client.close(),
      };
    },
  };
}

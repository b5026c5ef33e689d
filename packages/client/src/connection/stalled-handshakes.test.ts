import type { TransportFactory } from '@lic/interfaces';
import { expect, test } from 'vitest';
import { createClient } from '../client.ts';
import { serveTriad } from '../testing/served-triad.ts';

/** Drops all that the client sends. A browser's transport does not report that a connection was accepted. */
function stalling(factory: TransportFactory, platform: 'node' | 'browser'): TransportFactory {
  return (context) => {
    const transport = factory(context);
    return {
      schemes: transport.schemes,
      listen: (address, options) => transport.listen(address, options),
      async dial(address, options) {
        const connection = await transport.dial(address, platform === 'node' ? options : {});
        return Object.assign(connection, { send: () => true });
      },
    };
  };
}

test.for([
  ['node', 30_000, 60],
  ['browser', 10_000, 10],
] as const)(
  'a handshake that has timed out in %s is reported as stalled',
  async ([platform, controlWaitMs, seconds]) => {
    const served = await serveTriad();
    const runtime = served.world.runtime('product');
    const client = createClient({
      servers: served.addresses.slice(0, 1),
      transports: [stalling(served.network.transport('product'), platform)],
      vendorKey: served.vendorKey,
      identity: { user: 'ann', host: 'desk' },
      runtime,
      controlWaitMs,
    });
    const beganMs = runtime.monotonic();
    const message = await served.run(client.checkout('compare').catch(String));
    expect(Math.round((runtime.monotonic() - beganMs) / 1000)).toBe(seconds);
    for (const part of [`reached within ${seconds} s.`, 'accepted the connection, but did not answer', 'MTU'])
      expect(message).toContain(part);
  },
);

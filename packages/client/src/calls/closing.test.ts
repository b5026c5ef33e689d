import { errorCode, type Runtime, type TransportFactory } from '@lic/interfaces';
import { expect, test } from 'vitest';
import { createClient } from '../client.ts';
import { type ServedTriad, serveTriad } from '../testing/served-triad.ts';

/** A client, and the timers, dials and connections that it has open. */
function watchedClient({ world, network, addresses, vendorKey }: ServedTriad, host: string) {
  const open = new Set<{ readonly what: string }>();
  const track = (what: string): (() => void) => {
    const entry = { what };
    open.add(entry);
    return () => void open.delete(entry);
  };
  const inner = world.runtime(host);
  const runtime: Runtime = {
    ...inner,
    setTimer(delayMs, fire, options) {
      const release = track(`timer of ${delayMs} ms`);
      const timer = inner.setTimer(
        delayMs,
        () => {
          release();
          fire();
        },
        options,
      );
      return {
        cancel() {
          release();
          timer.cancel();
        },
      };
    },
  };
  const transport: TransportFactory = (context) => {
    const memory = network.transport(host)({ ...context, runtime: inner });
    return {
      ...memory,
      async dial(address, options) {
        const connection = await memory.dial(address, options).finally(track('dial'));
        connection.onClose(track('connection'));
        return connection;
      },
    };
  };
  const identity = { user: 'ann', host };
  return { client: createClient({ servers: addresses, transports: [transport], vendorKey, identity, runtime }), open };
}

test.each(['granted', 'queued', 'without a leader', 'without servers'] as const)(
  'close leaves no timer or connection at any moment of a checkout that is %s',
  async (situation) => {
    const served = await serveTriad([{ name: 'compare', count: 1 }]);
    if (situation !== 'without a leader') served.triad.setLeader(1);
    if (situation === 'queued') await served.run(watchedClient(served, 'holder').client.checkout('compare'));
    if (situation === 'without servers') for (const rank of [1, 2, 3]) served.kill(rank);
    const outcomes = new Set<string>();
    // A frame takes at least a millisecond, so these moments cover each step from the dial to the answer.
    for (let afterMs = 0; afterMs < 20; afterMs++) {
      const { client, open } = watchedClient(served, `host-${afterMs}`);
      const outcome = client.checkout('compare', { wait: 60_000 }).then(() => 'granted', errorCode);
      await served.world.run({ forMs: afterMs });
      await served.run(client.close());
      outcomes.add(await outcome);
      // An orderly close takes a round trip.
      await served.world.run({ forMs: 5 });
      expect([...open], `closed after ${afterMs} ms`).toEqual([]);
    }
    expect([...outcomes]).toEqual(situation === 'granted' ? ['CLOSED', 'granted'] : ['CLOSED']);
  },
);

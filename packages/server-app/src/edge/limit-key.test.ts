import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { behaviourOf } from '../lifecycle/composition/behaviour-of.ts';
import type { ServerHost } from '../options/server-host.ts';
import { hello, makeHub, TestConnection } from './clients/hub.test.fixture.ts';

const address = '2001:db8:0:1::7';

it.for([
  ["a triad's server", undefined, address],
  ['a hosted server', {} as ServerHost, '2001:db8:0:1::/64'],
] as const)(
  '%s has its own key for the limits of an IPv6 client, and keeps the address',
  async ([, host, limitKey]) => {
    const world = createVirtualWorld({ seed: 1 });
    const { hub, messages } = makeHub(world.runtime('server'), behaviourOf({ host }).limitKeyOf);
    const connection = new TestConnection();
    Object.assign(connection, { remote: { address: `tls://[${address}]:1` } });
    hub.accept(connection);
    for (const frame of [hello, '{"t":"status","id":1}']) {
      connection.receive(frame);
      await world.run({ forMs: 10 });
    }
    expect(messages[0]?.link).toMatchObject({ address, limitKey });
  },
);

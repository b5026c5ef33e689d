import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { degradedBy, inSync, verdict } from './in-sync.test.fixture.ts';

/** A running triad, and a function that makes a server's dials to one rank arrive at another. */
async function triadWithNames() {
  const cluster = await Cluster.make({ failback: 'sticky' });
  const wrongNames = new Map<string, string>();
  const transportOf = cluster.network.transport.bind(cluster.network);
  cluster.network.transport = (host) => (context) => {
    const transport = transportOf(host)(context);
    const dial = transport.dial.bind(transport);
    transport.dial = (address, options) => dial(wrongNames.get(`${host} ${address}`) ?? address, options);
    return transport;
  };
  await cluster.startAll();
  await cluster.run(2_000);
  const mislead = ({ on, name, to }: Record<'on' | 'name' | 'to', number>): void => {
    wrongNames.set(`${cluster.server(on).name} ${cluster.server(name).address}`, cluster.server(to).address);
  };
  return { cluster, mislead, wrongNames };
}

it('a restarted server whose names all lead to the next server says once for each who answers', async () => {
  const { cluster, mislead, wrongNames } = await triadWithNames();
  for (const on of [1, 2, 3]) for (const name of [1, 2, 3]) mislead({ on, name, to: (name % 3) + 1 });
  const third = cluster.server(3);
  third.kill();
  await cluster.during(third.start());
  await cluster.run(3_000);

  const { notices } = await verdict(cluster);
  expect(notices.filter((one) => /instead of secondary-2|LINK_REFUSED/.test(one))).toEqual([
    expect.stringMatching(/^SERVER_LOST secondary-2: .* wrong server: primary responded instead of secondary-2\.$/),
  ]);
  const advice = expect.stringMatching(/in DNS, or .* `servers`/);
  expect((await cluster.during(third.server.status())).noticeDetails).toMatchObject([
    { code: 'NO_QUORUM' },
    { server: 'primary', text: expect.stringContaining('secondary-1 responded instead of primary'), advice },
    { server: 'secondary-1', text: expect.stringContaining('secondary-2 responded instead of secondary-1'), advice },
  ]);

  wrongNames.clear();
  await cluster.until('it follows', () => third.state === 'standby');
});

it('two standbys with wrong names for each other get a notice each, until the names are right', async () => {
  const { cluster, mislead, wrongNames } = await triadWithNames();
  mislead({ on: 2, name: 3, to: 1 });
  mislead({ on: 3, name: 2, to: 3 });
  cluster.network.resetAll('secondary-1', 'secondary-2');
  await cluster.run(2_000);
  expect(await verdict(cluster)).toEqual(
    degradedBy(
      /^LINK_DOWN secondary-1: .* primary responded instead of secondary-2/,
      /^LINK_DOWN secondary-2: .* secondary-2 responded instead of secondary-1/,
    ),
  );
  wrongNames.clear();
  await cluster.run(2_000);
  expect(await verdict(cluster)).toEqual(inSync);
});

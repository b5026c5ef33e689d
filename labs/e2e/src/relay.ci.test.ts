// @module-tag long
import type { StatusReport } from '@lic/protocol';
import { missingForNetworkLab, NetworkLab } from '@lic/support/network-lab';
import { serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';

const leaseSeconds = 6;

it('a laptop behind a firewall keeps its seat through a standby, a failover and back', { timeout: 180_000 }, async ({
  skip,
}) => {
  const missing = missingForNetworkLab();
  if (missing !== '') skip(missing);
  using lab = new NetworkLab([...serverNames, 'laptop']);
  await using triad = await TriadUnderTest.startServers({
    lab,
    features: [{ name: 'compare', version: '12.0', count: 2, leaseSeconds }],
  });
  await triad.until('the primary is the leader', ({ inControl }) => inControl === 1);
  /** Waits until the only grant is as expected, and returns it. */
  const grant = (what: string, holds: (grant: StatusReport['grants'][number]) => boolean) =>
    until(`the grant ${what}`, async () => (await triad.status()).grants.find(holds));
  const isRelayed = ({ relayedBy }: { readonly relayedBy?: string | undefined }) => relayedBy !== undefined;

  // Packets to the leader are dropped: the first seat comes through a standby, and heartbeats keep it.
  lab.partition(['laptop'], ['primary']);
  await using checkout = triad.run('laptop', 'checkout', 'compare', '--json');
  const resumes = () => checkout.lines.filter((line) => line.includes('"event":"resumed"')).length;
  /** Runs an action, and waits until the seat has moved to another connection. */
  const changing = async (change: () => unknown) => {
    const before = resumes();
    await change();
    await until('the seat has changed over', async () => (resumes() > before ? true : undefined));
  };
  expect(JSON.parse(await checkout.line('"granted"'))).toMatchObject({ granted: true });
  const { id } = await grant('is relayed', isRelayed);
  await grant('outlives its lease', ({ since }) => Date.now() - Date.parse(since) > 1_500 * leaseSeconds);

  // The firewall opens, and the client connects directly again.
  await changing(() => lab.heal());
  await grant('is held directly', (one) => !isRelayed(one));

  // The firewall silently drops the packets of an open connection.
  await changing(() => lab.partition(['laptop'], ['primary']));
  await grant('is relayed again', isRelayed);

  // The leader dies, and the next leader can't be reached either.
  lab.partition(['laptop'], ['secondary-1']);
  await changing(() => triad.stopServer('primary', 'SIGKILL'));
  await grant('stands', (one) => one.id === id);

  expect(await checkout.stop('SIGINT')).toBe(0);
  expect(checkout.lines.at(-1)).toBe('{"event":"ended","code":"checkedIn"}');
  expect((await triad.status()).grants).toEqual([]);
});

import type { ConsensusContext } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { degradedBy, inSync, verdict } from './in-sync.test.fixture.ts';

/** A triad whose engines answer each proposal after `fault.delayMs`, or drop it, and claim to be healthy. */
async function faultyTriad() {
  const cluster = await Cluster.make({ log: 'shared', failback: 'sticky' });
  const fault = { delayMs: 0, isDropping: false };
  const { engine } = cluster.service;
  cluster.service.engine = (host) => ({
    ...engine(host),
    create<Result>(context: ConsensusContext) {
      const consensus = engine(host).create<Result>(context);
      const propose = consensus.propose.bind(consensus);
      consensus.propose = async (command) => {
        if (fault.isDropping) await new Promise(() => {});
        if (fault.delayMs > 0) await sleep(context.runtime, fault.delayMs);
        return propose(command);
      };
      return consensus;
    },
  });
  const leader = await cluster.startAll();
  await cluster.run(2_000);
  const checkOut = (): void =>
    void cluster
      .client()
      .checkout('compare')
      .catch(() => {});
  return { cluster, fault, leader, checkOut };
}

it.each(['a commit', 'a restart'])('is not in sync while proposals stay unanswered, until %s', async (remedy) => {
  const { cluster, fault, leader, checkOut } = await faultyTriad();
  fault.isDropping = true;
  checkOut();
  await cluster.run(11_000);
  expect(await verdict(cluster)).toEqual(degradedBy(/^COMMITS_STALLED primary: .* for 1\d s/));
  expect(await cluster.status(cluster.server(2))).toMatchObject({ degraded: true });
  fault.isDropping = false;
  if (remedy === 'a restart') {
    await cluster.during(leader.stop());
    await cluster.during(leader.start({ isNew: false }));
  } else checkOut();
  await cluster.run(3_000);
  expect(await verdict(cluster)).toEqual(inSync);
});

it('stays in sync while a slow and busy leader always has proposals pending', async () => {
  const { cluster, fault, leader } = await faultyTriad();
  fault.delayMs = 6_000;
  for (let round = 0; round < 6; round++) {
    // Real clients would keep reconnecting, and their handshakes would take most of the test's time.
    const session = await cluster.session(leader);
    session.link.send(session.checkoutMessage());
    await cluster.run(4_000);
    expect(await verdict(cluster)).toEqual(inSync);
  }
});

import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';

const features = [{ name: 'compare', version: '12.0', count: 100, leaseSeconds: 10 }];

describe('a leader at its limit of commands in flight', () => {
  it('refuses with BUSY without executing, and accepts the same request a moment later', async () => {
    const cluster = await Cluster.start({ features, raft: { inFlightBytesMax: 1_500 } });
    const leader = await cluster.leader();
    const session = await cluster.session(leader);
    await session.hold();
    const messages = Array.from({ length: 20 }, () => session.checkoutMessage());
    for (const message of messages) session.link.send(message);
    const answers = [];
    for (const { id } of messages) answers.push(await session.link.answer(id));
    const firstBusy = answers.findIndex((answer) => 'code' in answer && answer.code === 'BUSY');
    expect(answers[firstBusy]).toMatchObject({ t: 'error', retryable: true });
    expect(leader.server.inspect().ledger.summary().grants).toBe(1 + firstBusy);
    for (const message of messages.slice(firstBusy)) {
      expect(await session.repeat(message)).toMatchObject({ t: 'granted', grant: { checkoutSeq: message.seq } });
    }
    expect(leader.server.inspect().ledger.summary().grants).toBe(21);
  });

  it('eventually serves all clients, which retry on their own', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features, raft: { inFlightBytesMax: 1_500 } });
    const leader = await cluster.leader();
    const clients = Array.from({ length: 20 }, () => cluster.client());
    const checkouts = clients.flatMap((client) => [client.checkout('compare'), client.checkout('compare')]);
    await cluster.during(Promise.all(checkouts), 10_000);
    expect(leader.server.inspect().ledger.summary().grants).toBe(40);
    await cluster.during(Promise.all(clients.map((client) => client.close())));
  });
});

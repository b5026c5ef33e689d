import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { ScriptedSession } from '../cluster/scripted-session.ts';

const features = [
  { name: 'render', version: '1.0', count: 100, metered: 'month' as const },
  { name: 'compare', version: '12.0', count: 3 },
];
const render = { feature: 'render', count: 5 };

async function usedAt(cluster: Cluster): Promise<number | undefined> {
  const { pools } = await cluster.status(await cluster.leader());
  return pools.find(({ feature }) => feature === 'render')?.inUse;
}

describe('units of a metered feature', () => {
  it('are used once where the answer is lost with its server, in the same session and in the next', {
    tags: 'guarantee',
  }, async () => {
    const cluster = await Cluster.start({ features });
    const first = await cluster.leader();
    const session = await cluster.session(first);
    const message = session.consumeMessage(render);
    session.link.send(message);
    await cluster.run(20);
    first.kill();
    const next = await cluster.leader();
    session.link = await cluster.link(next);
    const answer = await session.repeat(message);
    expect(answer).toMatchObject({ t: 'consumed', consumption: { count: 5, left: 95 } });
    await session.goodbye();
    const later = await cluster.session(next);
    const { consumption } = message;
    const again = await later.link.ask(later.consumeMessage({ ...render, consumption }));
    expect(again).toMatchObject({ t: 'consumed', consumption: { count: 5, left: 95 } });
    expect(await usedAt(cluster)).toBe(5);
  });

  it.each([1, 3])('stay used when all of %d servers lose their power', { tags: 'slow' }, async (servers) => {
    const cluster = await Cluster.start({ features, servers });
    const client = cluster.client();
    expect(await cluster.during(client.consume('render', { count: 7 }))).toMatchObject({ left: 93 });
    for (const server of cluster.servers) server.kill();
    await cluster.during(Promise.all(cluster.servers.map((server) => server.start())));
    expect(await usedAt(cluster)).toBe(7);
    expect(await cluster.during(client.consume('render'))).toMatchObject({ left: 92 });
  });

  it('can be used through a standby, and are refused by one that does not relay', async () => {
    const cluster = await Cluster.start({ features });
    cluster.network.partition(['laptop'], ['primary', 'secondary-1']);
    const client = cluster.client({ host: 'laptop' });
    expect(await cluster.during(client.consume('render', { count: 2 }))).toMatchObject({ left: 98 });
    const link = await cluster.link(cluster.server(2));
    const session = new ScriptedSession(link);
    expect(await link.ask(session.consumeMessage(render))).toMatchObject({ t: 'error', code: 'NOT_IN_CONTROL' });
    expect(await usedAt(cluster)).toBe(2);
  });

  it('are deferred while some servers may not support them', async () => {
    const cluster = await Cluster.make();
    for (const server of cluster.servers) server.ledgerVersions = { min: 1, max: 2 };
    const session = await cluster.session(await cluster.startAll());
    const notYet = { t: 'error', code: 'NOT_READY', retryable: true };
    expect(await session.link.ask(session.consumeMessage(render))).toMatchObject(notYet);
  });
});

import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ScriptedSession } from '../cluster/scripted-session.ts';

const features = [{ name: 'compare', version: '12.0', count: 'uncounted' as const, leaseSeconds: 10 }];
/** A hold of this lease, ms: 20 % for drift, and the margin. */
const holdMs = 13_000;
const pauseMs = 25;

it('keeps the seats of clients that have yet to reconnect during the reconnect storm after a failover', async () => {
  const cluster = await Cluster.start({ features });
  const first = await cluster.leader();
  const sessions: ScriptedSession[] = [];
  while (sessions.length < (1.2 * holdMs) / pauseMs) {
    const session = await cluster.session(first);
    await session.hold();
    sessions.push(session);
  }
  first.kill();
  const next = await cluster.leader();
  for (const session of sessions) {
    await cluster.run(pauseMs);
    expect(await session.resume(await cluster.link(next))).toMatchObject({ grants: [{ feature: 'compare' }] });
  }
});

import { timingProfiles } from '@lic/core/internal';
import type { Consensus } from '@lic/interfaces';
import { limits } from '@lic/overload';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import type { ScriptedLink } from '../cluster/scripted-link.ts';
import { ScriptedSession } from '../cluster/scripted-session.ts';

const { parkedMsMax } = limits.election;

const isElected = ({ server, key }: ClusterServer): boolean => server.inspect().consensus?.leader === key;
const answersOn = (link: ScriptedLink) => link.received.filter((message) => 'id' in message);
const statesOn = (link: ScriptedLink): string[] =>
  link.received.flatMap((message) => (message.t === 'control' ? [message.state] : []));

/**
 * A holder whose leader was killed, with a link to the winner of the election. Each of the winner's commits takes
 * `lagMs`.
 */
async function elect(lagMs: number) {
  const engines = new Map<string, Pick<Consensus<unknown>, 'suspend'>>();
  const cluster = await Cluster.start({
    latency: { minMs: 1, maxMs: 1 },
    failback: 'sticky',
    wrapConsensus:
      (create) =>
      <Result>(context: Parameters<typeof create>[0]) => {
        const engine = create<Result>(context);
        engines.set(context.self.id, engine);
        return engine;
      },
  });
  const winner = cluster.server(2);
  const holder = await cluster.session(cluster.server(1));
  await holder.hold();
  const link = await cluster.link(winner);
  holder.link = link;
  cluster.server(1).kill();
  await cluster.until('an election', () => isElected(winner));
  cluster.network.lag(cluster.server(3).name, winner.name, lagMs);
  await link.next('control', { where: ({ state }) => state === 'in-control', withinMs: 2 });
  return { cluster, engines, winner, holder, link };
}

describe('an elected server that does not serve yet', { tags: 'slow' }, () => {
  it('announces itself right behind its welcome, which has its true state like its status', async () => {
    const { cluster, winner } = await elect(400);
    const link = await cluster.link(winner);
    await cluster.run(1);
    expect(link.received).toMatchObject([
      { t: 'welcome', state: 'candidate', term: 2 },
      { t: 'control', state: 'in-control', term: 2, holderFields: true },
    ]);
    const { servers } = await link.status();
    expect(servers.find(({ name }) => name === winner.name)?.state).toBe('candidate');
  });

  it('takes no relayed requests, which could overtake a parked one', async () => {
    const { cluster } = await elect(400);
    const link = await cluster.link(cluster.server(3), { hello: false });
    const welcome = await link.hello({ relay: true });
    expect(welcome.state).toBe('standby');
    expect(welcome.relays).toBeUndefined();
  });

  it('answers a resume only once it is committed', { tags: 'guarantee' }, async () => {
    const { cluster, winner, holder, link } = await elect(200);
    const resume = holder.resumeMessage();
    link.send(resume);
    await cluster.until('service', () => winner.state === 'in-control');
    await cluster.run(150);
    expect(answersOn(link)).toEqual([]);
    expect(await link.answer(resume.id)).toMatchObject({ t: 'resumed', epoch: holder.epoch + 1 });
    expect(statesOn(link).filter((state) => state === 'in-control')).toHaveLength(1);
  });

  it('refuses a request that has guessed the epoch of a parked resume', async () => {
    const { winner, holder, link } = await elect(200);
    link.send(holder.resumeMessage());
    holder.epoch++;
    const heartbeat = holder.beat();
    expect(await holder.checkout()).toMatchObject({ t: 'error', code: 'RESUME' });
    expect(holder.beatAnswer(heartbeat)).toMatchObject({ t: 'heartbeatRefused', code: 'RESUME' });
    expect(winner.server.inspect().ledger.grantsOf(holder.id)).toHaveLength(1);
  });

  it('serves parked requests in order, and before those that arrive later', async () => {
    const { cluster, winner, link } = await elect(200);
    const sendOpening = (): number => {
      const message = new ScriptedSession(link).checkoutMessage();
      link.send(message);
      return message.id;
    };
    // These exceed the limit of requests in flight, so some still wait when the next ones arrive.
    const parked = Array.from({ length: limits.messages.withoutSessionInFlightMax + 2 }, sendOpening);
    await cluster.until('service', () => winner.state === 'in-control');
    const later = sendOpening();
    await link.answer(later);
    expect(answersOn(link)).toMatchObject([...parked, later].map((id) => ({ id })));
    expect(answersOn(link).filter(({ t }) => t === 'error')).toEqual([]);
  });

  it('serves a parked request before the close of its connection', async () => {
    const { cluster, winner, link } = await elect(200);
    const session = new ScriptedSession(link);
    link.send(session.checkoutMessage());
    link.close();
    await cluster.run(500);
    expect(winner.server.inspect().ledger.grantsOf(session.id)).toHaveLength(1);
  });

  it('withdraws its announcement and refuses after parkedMsMax, and announces itself again when it serves', async () => {
    const { cluster, holder, link } = await elect(parkedMsMax + 100);
    const sentMs = cluster.world.nowMs;
    expect(await holder.resume()).toMatchObject({ t: 'error', code: 'NOT_IN_CONTROL' });
    expect(cluster.world.nowMs - sentMs).toBeCloseTo(parkedMsMax, -1);
    expect(statesOn(link).at(-1)).toBe('candidate');
    await link.next('control', { where: ({ state }) => state === 'in-control' });
    expect(await holder.resume()).toMatchObject({ t: 'resumed' });
  });

  it('refuses parked requests immediately when it is deposed', async () => {
    const { cluster, engines, winner, holder, link } = await elect(400);
    const resume = holder.resumeMessage();
    link.send(resume);
    await cluster.run(10);
    engines.get(winner.key)?.suspend('a test has deposed it');
    await cluster.run(5);
    expect(answersOn(link)).toMatchObject([{ t: 'error', id: resume.id, retryable: true }]);
    expect(statesOn(link).at(-1)).not.toBe('in-control');
  });
});

it('grants a waiting checkout at most eight round trips and seven syncs after a kill', { tags: 'slow' }, async () => {
  const roundTripMs = 50;
  const syncMs = 1;
  const latency = { minMs: roundTripMs / 2, maxMs: roundTripMs / 2 };
  const cluster = await Cluster.start({ latency, failback: 'sticky', timing: timingProfiles.wan });
  const client = cluster.client();
  await cluster.during(client.checkout('compare'));
  await cluster.run(1_000);
  const leader = await cluster.leader();
  const killedMs = cluster.world.nowMs;
  leader.kill();
  await cluster.during(client.checkout('compare'));
  expect(cluster.world.nowMs - killedMs).toBeLessThanOrEqual(8 * roundTripMs + 7 * syncMs);
});

import { ed25519Scheme } from '@lic/core';
import { LicError } from '@lic/interfaces';
import { createMemoryNetwork, createVirtualWorld } from '@lic/testkit';
import { beforeAll, describe, expect, it } from 'vitest';
import { posingAs } from './earlier-releases.test.fixture.ts';
import { createPeerCalls } from './peer-calls.ts';
import { makeMembers, type StartOptions, startPeers, type TestMembers } from './peer-triad.test.fixture.ts';
import type { RivalHandler } from './rival-exchange.ts';
import type { Offer } from './rival-priority.ts';

let members: TestMembers;
beforeAll(async () => {
  members = await makeMembers(ed25519Scheme, 2);
});

function twoHosts() {
  const world = createVirtualWorld({ seed: 1 });
  const network = createMemoryNetwork({ world, latency: { minMs: 0.1, maxMs: 0.5 } });
  let starts = 0;
  async function start(at: number, release?: '1.0.0' | '1.1.0', options: Partial<StartOptions> = {}) {
    const name = members.endpoints[at]?.name ?? '';
    const runtime = world.runtime(`${name}${starts++}`);
    const plain = network.transport(name);
    const transport = release === undefined ? plain : posingAs(release, plain);
    const server = await startPeers({ scheme: ed25519Scheme, members, at, runtime, transport, ...options });
    const questions: string[] = [];
    const calls = createPeerCalls(server.peers, { runtime });
    calls.handle('rivals.isLeaving', (_params, from) => {
      questions.push(from);
      return false;
    });
    return { ...server, name, calls, questions };
  }
  return { world, network, start };
}

describe.each([
  ['chooses the link', 0, 1],
  ['does not choose the link', 1, 0],
])('a server that %s', (_, at, peerAt) => {
  it('asks a peer of its own release nothing', async () => {
    const { world, start } = twoHosts();
    const own = await start(at);
    const peer = await start(peerAt);
    await world.run({ forMs: 1_000 });
    expect(own.events).toEqual([`up ${peer.name}`]);
    expect([...own.questions, ...peer.questions]).toEqual([]);
  });

  it('links to a peer of 1.1.0, and asks each of its processes only once', async () => {
    const { world, network, start } = twoHosts();
    const own = await start(at);
    const peer = await start(peerAt, '1.1.0');
    await world.run({ forMs: 1_000 });
    expect(own.events).toEqual([`up ${peer.name}`]);
    expect(peer.events).not.toContain(`lost ${own.name}`);
    expect([...own.peers.refusals(), ...peer.peers.refusals()]).toEqual([]);

    peer.questions.length = 0;
    network.resetAll('a', 'b');
    await world.run({ forMs: 1_000 });
    peer.say(own.name, 'hello');
    await world.run({ forMs: 10 });
    expect(own.events.slice(1)).toEqual([`end ${peer.name} reset`, `up ${peer.name}`, `${peer.name} says hello`]);
    expect(peer.questions).toEqual([]);
  });

  it('does not take a peer for an older one if its answer is a transient error', async () => {
    const { world, start } = twoHosts();
    const own = await start(at);
    const peer = await start(peerAt, '1.1.0');
    peer.calls.handle('rivals.isLeaving', () => Promise.reject(new LicError('PEER_BUSY', 'Too many calls.')));
    await world.run({ forMs: 200 });
    expect([own.events, own.peers.refusals()]).toEqual([[], []]);
    peer.calls.handle('rivals.isLeaving', () => false);
    await world.run({ forMs: 2_000 });
    expect(own.events).toEqual([`up ${peer.name}`]);
  });

  it('gives an older peer no link until it is upgraded, and both say why', async () => {
    const { world, network, start } = twoHosts();
    const own = await start(at);
    const peer = await start(peerAt, '1.0.0');
    await world.run({ forMs: 5_000 });
    expect(own.events).toEqual([]);
    expect(own.peers.failureOf(peer.id)?.reason).toBe('too-old');
    const message = `${peer.name} runs a release of lic before 1.1.0, which is too old to work with this release. Upgrade ${peer.name} to 1.1.0 first, or stop all servers and start the new release on all of them.`;
    expect(own.peers.refusals()).toMatchObject([{ peer: peer.id, code: 'PEER_TOO_OLD', message }]);
    expect(own.logger.lines.filter(({ level }) => level === 'warn')).toMatchObject([
      { message: `peer link refused: ${message}`, fields: { code: 'PEER_TOO_OLD' } },
    ]);
    expect(peer.peers.refusals().map(({ code }) => code)).toEqual(['PEER_SAYS_PEER_TOO_OLD']);

    void peer.peers.stop();
    network.killHost(peer.name);
    await start(peerAt, '1.1.0');
    await world.run({ forMs: 1_000 });
    expect(own.events).toEqual([`up ${peer.name}`]);
    expect(own.peers.refusals()).toEqual([]);
  });
});

it.each([
  [undefined, 'PEER_TOO_OLD'],
  [15, 'OTHER_INSTANCE'],
])('meets a rival whose offer has the ledger version %s, and reports %s', async (ledgerVersion, code) => {
  const { world, start } = twoHosts();
  const offer = { vendor: 'v', instance: 'two', serial: 1, rank: 2, servedMs: 0, isYielding: false, ledgerVersion };
  const received: Offer[] = [];
  const offering = (mine: Offer, log: Offer[]): RivalHandler => ({
    open: async () => mine,
    async answer(_peer, theirs) {
      log.push(theirs);
      return mine;
    },
    conclude: (_peer, _mine, theirs) => void log.push(theirs),
    unproved() {},
  });
  const own = await start(0, undefined, { instance: 'one', rivals: () => offering('none', received) });
  await start(1, undefined, { instance: 'two', rivals: () => offering(offer, []) });
  await world.run({ forMs: 1_000 });
  expect(received.at(-1)).toEqual(offer);
  expect(own.peers.refusals().map((refusal) => refusal.code)).toEqual([code]);
});

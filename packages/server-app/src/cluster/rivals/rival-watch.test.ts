import { incidentsVersion, lastingYieldVersion, ledgerVersions } from '@lic/core/internal/ledger';
import { LedgerFixture } from '@lic/core/internal/testing';
import { type PeerId, silentLogger } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import type { RivalPriority } from '../peers/rival-priority.ts';
import { viewIn } from '../replica/server-status.test.fixture.ts';
import { PeerRoster } from '../roster/peer-roster.ts';
import { RivalWatch } from './rival-watch.ts';

/** The longest hold of the ledger, and the time after which a silent rival counts as gone. */
const holdMs = 61_600;
const goneMs = 10_000;
const theirs: RivalPriority = { vendor: '', instance: 'other', serial: 1, rank: 3, servedMs: 0, isYielding: false };

const keys = new LedgerFixture([{ name: 'cad', count: 1 }]).ledger.license()!.servers.map(({ key }) => key);
const [ash = '', birch = '', cedar = ''] = keys;
const servers = ['ash', 'birch', 'cedar'].map((name, at) => ({ id: keys[at]!, name, rank: at + 1, addresses: [] }));

/** The server `ash`, which has been up for a while. It has a link to `birch`, and has lost that to `cedar`. */
async function setUp({
  failures = 0,
  ledgerVersion = ledgerVersions.current,
  raisesTo = ledgerVersion,
}: {
  failures?: number;
  ledgerVersion?: number;
  raisesTo?: number;
} = {}) {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('ash');
  const settings = { leaseMs: 60_000, drift: 0.01, marginMs: 1_000 };
  const fixture = new LedgerFixture([{ name: 'cad', count: 9 }], {
    settings: { ...settings, allowShortLeases: true },
    ledgerVersion,
  });
  const roster = new PeerRoster(() => {});
  roster.licensed(servers);
  const proposed: string[] = [];
  const links = new Map<PeerId, 'up' | 'lost' | 'never'>([[cedar, 'lost']]);
  const link = (peer: PeerId): void => {
    links.set(peer, 'up');
  };
  link(birch);
  const watch = new RivalWatch({
    runtime,
    logger: silentLogger,
    timing: { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 },
    self: ash,
    ledger: fixture.ledger,
    status: { view: () => viewIn('in-control') },
    roster,
    peers: {
      peers: () => [birch, cedar],
      isUp: (peer) => links.get(peer) === 'up',
      lastContactMs: (peer) => (links.get(peer) === 'never' ? undefined : 0),
    },
    async propose(command) {
      if (failures-- > 0) throw new Error('The log is busy.');
      proposed.push(command.kind);
      return fixture.run(command);
    },
    async raiseVersion() {
      await Promise.resolve();
      if (raisesTo > ledgerVersion) fixture.run({ kind: 'raiseVersion', ledgerVersion: raisesTo });
    },
  });
  const pass = (forMs: number) => world.run({ forMs });
  await pass(1_000_000);
  let clients = 0;
  return {
    watch,
    links,
    link,
    pass,
    roster,
    proposed,
    recorded: () => fixture.ledger.summary().rivals,
    meet(outcome: 'won' | 'lost', changes: Partial<RivalPriority> = {}) {
      watch.met({ peer: cedar, theirs: { ...theirs, ...changes }, isLost: outcome === 'lost' });
      return world.settle();
    },
    grants: () => fixture.client(`user${++clients}`).checkout('cad').kind === 'granted',
    notices: () => watch.notices().map(({ text }) => text),
  };
}

describe('an instance that has lost a meeting', () => {
  it('grants nothing, however long its rival is silent and whoever leads, and names the way out', async () => {
    const { watch, pass, meet, grants, notices } = await setUp();
    void watch.lead();
    await meet('lost');
    expect(notices()).toEqual([expect.stringMatching(/served by cedar.*denies new checkouts/)]);
    await pass(100 * holdMs);
    watch.stop();
    void watch.lead();
    await pass(100 * holdMs);
    expect([grants(), watch.possibleRival()]).toEqual([false, cedar]);
    expect(notices()).toEqual([expect.stringMatching(/^Another instance was granting.*--other-gone` on this one\.$/)]);
  });

  it('keeps yielding when a link to the rival comes up, since the rival may be a copy with that key', async () => {
    const { watch, link, pass, meet, grants, notices } = await setUp();
    void watch.lead();
    await meet('lost');
    link(cedar);
    await pass(2 * holdMs);
    expect([grants(), notices()]).toEqual([false, [expect.stringContaining('--other-gone')]]);
  });

  it("names the rival's servers once it is silent, but not one that was replaced", async () => {
    const { watch, roster, pass, meet, notices } = await setUp();
    void watch.lead();
    await meet('lost');
    expect(notices()).toEqual([expect.not.stringContaining('--other-gone')]);
    await pass(goneMs);
    expect(notices()).toEqual([expect.stringContaining('under this license on cedar. ')]);
    roster.licensed(servers.map((server) => (server.id === cedar ? { ...server, id: 'successor' } : server)));
    expect(notices()).toEqual([expect.stringContaining('under this license. ')]);
  });

  it('forgets the loss once the other instance is gone, also if its ledger version could not record it', async () => {
    const { watch, meet } = await setUp({ ledgerVersion: incidentsVersion - 1 });
    void watch.lead();
    await meet('lost');
    expect(watch.isHalted).toBe(true);
    watch.yieldingEnded();
    expect(watch.isYielding).toBe(false);
  });

  it('repeats a failed proposal without a further meeting', async () => {
    const { watch, pass, meet, grants } = await setUp({ failures: 2 });
    void watch.lead();
    await meet('lost');
    expect(watch.isHalted).toBe(true);
    await pass(1_000);
    expect([watch.isHalted, grants()]).toEqual([false, false]);
  });

  it('says during a held upgrade that a rejoin does not suffice', async () => {
    const { watch, meet, pass, notices } = await setUp({ ledgerVersion: lastingYieldVersion - 1 });
    void watch.lead();
    await meet('lost');
    await pass(goneMs);
    expect(notices()).toEqual([expect.stringContaining('also necessary after a rejoin')]);
  });
});

describe('the log of an instance that has lost a meeting', () => {
  it.each([
    ['the server that it has met', 'lost', undefined, [cedar]],
    ['its other members', 'lost', [1, 2, 3], [birch, cedar]],
    ['no member that has a link to this instance', 'up', [1, 2, 3], [cedar]],
  ] as const)('has, of the rival, %s', async (_, linkOfBirch, members, expected) => {
    const { watch, links, meet, recorded } = await setUp();
    links.set(birch, linkOfBirch);
    void watch.lead();
    await meet('lost', members && { members: [...members] });
    expect(recorded().map(({ server }) => server)).toEqual(expected);
  });

  it('gets another entry only if the rival is another instance, or has longer leases', async () => {
    const { watch, links, meet, recorded, proposed } = await setUp();
    links.set(birch, 'lost');
    void watch.lead();
    const leases = { hash: 'other', longestHoldMs: 90_000, extensionMs: 5_000 };
    const entriesAfter = async (changes: Partial<RivalPriority>): Promise<number> => {
      await meet('lost', { leases, ...changes });
      return proposed.splice(0).filter((kind) => kind === 'yield').length;
    };
    expect([await entriesAfter({}), await entriesAfter({})]).toEqual([1, 0]);
    expect(await entriesAfter({ leases: { ...leases, longestHoldMs: 95_000 } })).toBe(1);
    expect(await entriesAfter({ leases: { ...leases, extensionMs: 6_000 } })).toBe(1);
    expect(await entriesAfter({ instance: 'third' })).toBe(1);
    expect(recorded()).toMatchObject([{ instance: 'third', waitMsMin: 95_000, leaseExtensionMs: 6_000 }]);
    expect(await entriesAfter({ instance: 'third', members: [2, 3] })).toBe(1);
  });

  it('has no rival that yields too, or that this instance has prevailed over', async () => {
    const { watch, meet, recorded, grants } = await setUp();
    void watch.lead();
    await meet('lost', { isYielding: true });
    await meet('won');
    expect([grants(), recorded()]).toEqual([false, []]);
  });

  it.each([
    [incidentsVersion, ['yield', 'incident']],
    [incidentsVersion - 1, []],
  ])('gets entries only if a ledger version that is too old can be raised: to %i', async (raisesTo, kinds) => {
    const { watch, meet, proposed } = await setUp({ ledgerVersion: incidentsVersion - 1, raisesTo });
    void watch.lead();
    await meet('lost');
    expect(proposed).toEqual(kinds);
  });

  it('gets one entry under a ledger version that has no place for the rival', async () => {
    const { watch, meet, proposed } = await setUp({ ledgerVersion: lastingYieldVersion - 1 });
    void watch.lead();
    for (let meetings = 0; meetings < 2; meetings++) await meet('lost');
    expect(proposed).toEqual(['yield', 'incident']);
  });
});

it('an instance that has won a meeting names its rival until that is gone', async () => {
  const { watch, meet, pass, notices } = await setUp();
  void watch.lead();
  await meet('won');
  expect(notices()).toEqual([expect.stringMatching(/served by cedar.*Only this instance grants/)]);
  await pass(goneMs);
  expect(notices()).toEqual([]);
});

describe('another instance may hold sessions', () => {
  it.each([
    ['has lost a meeting', undefined],
    ['has made an offer', theirs],
    ['has not proved its key', 'unknown'],
  ] as const)('for one longest hold after it %s', async (_what, offer) => {
    const { watch, pass, meet, grants } = await setUp();
    void watch.lead();
    if (offer === undefined) await meet('won');
    else watch.answered(cedar, offer);
    await pass(holdMs - 1);
    expect([grants(), watch.possibleRival()]).toEqual([true, cedar]);
    await pass(1);
    expect(watch.possibleRival()).toBeUndefined();
  });

  it('unless it has no leader', async () => {
    const { watch } = await setUp();
    void watch.lead();
    watch.answered(cedar, 'none');
    expect(watch.possibleRival()).toBeUndefined();
  });

  it('in the first 10 s as leader, at a peer that was never reached', async () => {
    const { watch, links, pass } = await setUp();
    links.set(birch, 'lost').set(cedar, 'never');
    void watch.lead();
    await pass(goneMs - 1);
    expect(watch.possibleRival()).toBe(cedar);
    watch.stop();
    void watch.lead();
    await pass(1);
    expect(watch.possibleRival()).toBeUndefined();
  });

  it('but not at the absent peers of a server that was just recovered', async () => {
    const { watch, links } = await setUp();
    links.set(cedar, 'never');
    watch.recoveredMs = 0;
    void watch.lead();
    expect(watch.possibleRival()).toBeUndefined();
  });
});

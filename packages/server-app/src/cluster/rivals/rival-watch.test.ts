import { lastingYieldVersion, ledgerVersions } from '@lic/core/internal/ledger';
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

/** The server `ash`, which has been up for a while. It has a link to `birch`, and has lost that to `cedar`. */
async function setUp({
  failures = 0,
  ledgerVersion = ledgerVersions.current,
}: {
  failures?: number;
  ledgerVersion?: number;
} = {}) {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('ash');
  const settings = { leaseMs: 60_000, drift: 0.01, marginMs: 1_000 };
  const fixture = new LedgerFixture([{ name: 'cad', count: 9 }], {
    settings: { ...settings, allowShortLeases: true },
    ledgerVersion,
  });
  const roster = new PeerRoster(() => {});
  roster.licensed(['ash', 'birch', 'cedar'].map((id, at) => ({ id, name: id, rank: at + 1, addresses: [] })));
  const links = new Map<PeerId, 'up' | 'lost' | 'never'>([['cedar', 'lost']]);
  const link = (peer: PeerId): void => {
    links.set(peer, 'up');
  };
  link('birch');
  const watch = new RivalWatch({
    runtime,
    logger: silentLogger,
    timing: { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 },
    self: 'ash',
    ledger: fixture.ledger,
    status: { view: () => viewIn('in-control') },
    roster,
    peers: {
      peers: () => ['birch', 'cedar'],
      isUp: (peer) => links.get(peer) === 'up',
      lastContactMs: (peer) => (links.get(peer) === 'never' ? undefined : 0),
    },
    async propose(command) {
      if (failures-- > 0) throw new Error('The log is busy.');
      return fixture.run(command);
    },
    raiseVersion: async () => {},
  });
  const pass = (forMs: number) => world.run({ forMs });
  await pass(1_000_000);
  let clients = 0;
  return {
    watch,
    links,
    link,
    pass,
    meet(outcome: 'won' | 'lost') {
      watch.met({ peer: 'cedar', theirs, isLost: outcome === 'lost' });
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
    expect([grants(), watch.possibleRival()]).toEqual([false, 'cedar']);
    expect(notices()).toEqual([expect.stringMatching(/^Another instance was granting.*--other-gone` on this one\.$/)]);
  });

  it('keeps yielding when a link to the rival comes up, since the rival may be a copy with that key', async () => {
    const { watch, link, pass, meet, grants, notices } = await setUp();
    void watch.lead();
    await meet('lost');
    link('cedar');
    await pass(2 * holdMs);
    expect([grants(), notices()]).toEqual([false, [expect.stringContaining('--other-gone')]]);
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

describe('another instance may hold sessions', () => {
  it.each([
    ['has lost a meeting', undefined],
    ['has made an offer', theirs],
    ['has not proved its key', 'unknown'],
  ] as const)('for one longest hold after it %s', async (_what, offer) => {
    const { watch, pass, meet, grants } = await setUp();
    void watch.lead();
    if (offer === undefined) await meet('won');
    else watch.answered('cedar', offer);
    await pass(holdMs - 1);
    expect([grants(), watch.possibleRival()]).toEqual([true, 'cedar']);
    await pass(1);
    expect(watch.possibleRival()).toBeUndefined();
  });

  it('unless it has no leader', async () => {
    const { watch } = await setUp();
    void watch.lead();
    watch.answered('cedar', 'none');
    expect(watch.possibleRival()).toBeUndefined();
  });

  it('in the first 10 s as leader, at a peer that was never reached', async () => {
    const { watch, links, pass } = await setUp();
    links.set('birch', 'lost').set('cedar', 'never');
    void watch.lead();
    await pass(goneMs - 1);
    expect(watch.possibleRival()).toBe('cedar');
    watch.stop();
    void watch.lead();
    await pass(1);
    expect(watch.possibleRival()).toBeUndefined();
  });

  it('but not at the absent peers of a server that was just recovered', async () => {
    const { watch, links } = await setUp();
    links.set('cedar', 'never');
    watch.recoveredMs = 0;
    void watch.lead();
    expect(watch.possibleRival()).toBeUndefined();
  });
});

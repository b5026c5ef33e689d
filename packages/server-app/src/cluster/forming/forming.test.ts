import { ed25519Scheme } from '@lic/core';
import { createMemoryLogStore } from '@lic/testkit';
import { beforeAll, describe, expect, it } from 'vitest';
import { hosts, makeMembers, type TestMembers } from '../peers/peer-triad.test.fixture.ts';
import { decodeDirectoryRecord, encodeDirectoryRecord } from './directory-record.ts';
import type { FormingServer } from './forming.test.fixture.ts';
import { FormingHosts } from './forming-hosts.test.fixture.ts';

let members: TestMembers;
let alone: TestMembers;
beforeAll(async () => {
  members = await makeMembers(ed25519Scheme);
  alone = { identities: members.identities.slice(0, 1), endpoints: members.endpoints.slice(0, 1) };
});
const everyone = [0, 1, 2] as const;

/** Checks that all servers have the same formation, each with its own directory, and returns it. */
function expectOneTriad(triad: FormingHosts): void {
  const first = triad.servers.get(0)?.joined?.formed;
  expect(first?.formation.members.map(({ id }) => id)).toEqual(members.endpoints.map(({ id }) => id));
  for (const at of everyone) {
    const joined = triad.servers.get(at)?.joined;
    expect(joined?.formed).toEqual(first);
    expect(joined?.incarnation).toBe(first?.formation.members[at]?.incarnation);
    expect(triad.record(at)).toEqual({ incarnation: joined?.incarnation, formed: first });
    expect(triad.servers.get(at)?.peers.instance).toBe(first?.formation.instance);
  }
}

describe('forming', () => {
  it('gives three empty servers one instance, durably', async () => {
    const triad = new FormingHosts(members);
    for (const at of everyone) await triad.start(at);
    await triad.until(() => triad.allJoined(), 500);
    expectOneTriad(triad);
    expect(triad.servers.get(0)?.joined?.formed).toMatchObject({ isNew: true, licenseHash: 'hash-1' });
  });

  it.each(everyone)('counts as new only if all servers were started as new (except: %i)', async (old) => {
    const triad = new FormingHosts(members);
    for (const at of everyone) await triad.start(at, { isNew: at !== old });
    await triad.until(() => triad.allJoined());
    expect(triad.servers.get(0)?.joined?.formed.isNew).toBe(false);
  });

  it.each(everyone)('waits for a missing server, and names it (missing: %i)', { tags: 'slow' }, async (missing) => {
    const triad = new FormingHosts(members);
    const present = everyone.filter((at) => at !== missing);
    for (const at of present) await triad.start(at);
    await triad.world.run({ forMs: 60_000 });
    for (const at of present) {
      expect(triad.servers.get(at)?.joined).toBeUndefined();
      expect(triad.servers.get(at)?.reasons.at(-1)).toMatch(new RegExp(`^${hosts[missing]} .*can't be reached`));
      expect(triad.record(at)?.formed).toBeUndefined();
    }
    await triad.start(missing);
    await triad.until(() => triad.allJoined(), 1_000);
    expectOneTriad(triad);
  });

  it('waits while a license differs, naming the server and both', { tags: 'slow' }, async () => {
    const triad = new FormingHosts(members);
    for (const at of everyone) await triad.start(at, { licenseHash: at === 2 ? 'hash-2' : 'hash-1' });
    await triad.world.run({ forMs: 10_000 });
    for (const at of everyone) {
      const reason = triad.servers.get(at)?.reasons.at(-1);
      expect(reason).toMatch(
        at === 2
          ? /^a has a different license: hash-1 there, hash-2 here/
          : /^c has a different license: hash-2 there, hash-1 here/,
      );
      expect(triad.record(at)).toEqual({ incarnation: expect.any(String) });
    }
    triad.crash(2);
    await triad.start(2);
    await triad.until(() => triad.allJoined());
    expectOneTriad(triad);
  });

  it('is not done with a directory that holds data', async () => {
    const triad = new FormingHosts(members);
    const store = createMemoryLogStore(triad.disk(1));
    await store.open();
    await store.write({ vote: { term: 3, votedFor: null } });
    await store.close();
    for (const at of everyone) await triad.start(at);
    await triad.world.run({ forMs: 10_000 });
    for (const at of [0, 2]) {
      expect(triad.servers.get(at)?.reasons.at(-1)).toMatch(/^b has data from a triad/);
      expect(triad.record(at)?.offer).toBeUndefined();
    }
    expect(triad.servers.get(1)?.reasons.at(-1)).toMatch(/^the data directory contains a log/);
    // Nothing was written there, because the directory's data may still be needed.
    expect(triad.record(1)).toBeUndefined();
  });

  it('after a rejoin joins only the chosen instance', async () => {
    const triad = new FormingHosts(members);
    for (const at of everyone) await triad.start(at);
    await triad.until(() => triad.allJoined());
    const formed = triad.server(0).joined?.formed;
    async function rejoin(instance = ''): Promise<FormingServer> {
      triad.crash(2);
      triad.disk(2).image.owner = encodeDirectoryRecord({ incarnation: 'x', rejoining: { instance, server: 'a' } });
      const server = await triad.start(2);
      await triad.world.run({ forMs: 2_000 });
      return server;
    }
    const waiting = await rejoin('other');
    expect(waiting.joined).toBeUndefined();
    expect(waiting.reasons.at(-1)).toContain('no server of that instance can be reached');
    expect((await rejoin(formed?.formation.instance)).joined?.formed).toEqual(formed);
  });

  it('with a single-server license needs no peers', async () => {
    const triad = new FormingHosts(members);
    const server = await triad.start(0, { members: alone, isNew: false });
    await triad.until(() => server.joined !== undefined, 100);
    expect(server.joined?.formed).toMatchObject({
      isNew: false,
      formation: { members: [{ id: alone.endpoints[0]?.id }] },
    });
    const before = triad.record(0);
    triad.crash(0);
    const again = await triad.start(0, { members: alone });
    await triad.until(() => again.joined !== undefined, 100);
    expect(triad.record(0)).toEqual(before);
  });

  it('needs no peers for a server that has already formed', async () => {
    const triad = new FormingHosts(members);
    for (const at of everyone) await triad.start(at);
    await triad.until(() => triad.allJoined());
    const before = triad.servers.get(2)?.joined;
    for (const at of everyone) triad.crash(at);
    const again = await triad.start(2);
    await triad.until(() => again.joined !== undefined, 20);
    expect(again.joined).toEqual(before);
  });

  it('reports a server whose key the license does not name', async () => {
    const triad = new FormingHosts(members);
    const outsider = await ed25519Scheme.generate(new Uint8Array(32).fill(50));
    const server = await triad.start(0, { members: { ...members, identities: [outsider] } });
    await triad.world.run({ forMs: 1_000 });
    expect(server.reasons.at(-1)).toContain(outsider.publicKey);
  });

  it('reports a server whose key the others do not know', async () => {
    const triad = new FormingHosts(members);
    const outsider = await ed25519Scheme.generate(new Uint8Array(32).fill(50));
    const endpoints = members.endpoints.map((endpoint, at) =>
      at === 2 ? { ...endpoint, id: outsider.publicKey } : endpoint,
    );
    const identities = members.identities.map((identity, at) => (at === 2 ? outsider : identity));
    for (const at of everyone) await triad.start(at, at === 2 ? { members: { identities, endpoints } } : {});
    await triad.world.run({ forMs: 2_000 });
    expect(triad.servers.get(2)?.reasons.at(-1)).toMatch(
      /^a \(.*PEER_SAYS_UNKNOWN_KEY: .* and b \(.*PEER_SAYS_UNKNOWN_KEY/,
    );
    expect(triad.server(2).cause).toBe('OTHER');
  });

  it('stops when aborted', async () => {
    const triad = new FormingHosts(members);
    const server = await triad.start(0);
    await triad.world.run({ forMs: 1_000 });
    server.abort();
    await triad.world.settle();
    expect(server.failure).toMatchObject({ name: 'AbortError' });
  });

  it('waits while a disk is full', async () => {
    const triad = new FormingHosts(members);
    for (const at of everyone) await triad.start(at);
    await triad.until(() => everyone.every((at) => triad.record(at) !== undefined));
    triad.disk(1).isFull = true;
    await triad.world.run({ forMs: 5_000 });
    expect(triad.servers.get(0)?.reasons.at(-1)).toMatch(/^b has not agreed yet/);
    expect(triad.server(2).cause).toBe('FORMING');
    triad.disk(1).isFull = false;
    await triad.until(() => triad.allJoined());
    expectOneTriad(triad);
  });
});

describe('a directory that has lost something', () => {
  async function formed(): Promise<FormingHosts> {
    const triad = new FormingHosts(members);
    for (const at of everyone) await triad.start(at);
    await triad.until(() => triad.allJoined());
    return triad;
  }

  it.each(everyone)('joins as a learner when it was emptied (%i)', async (at) => {
    const triad = await formed();
    const before = triad.servers.get(at)?.joined;
    triad.crash(at);
    triad.disk(at).wipe();
    const server = await triad.start(at);
    await triad.until(() => server.joined !== undefined, 1_000);
    expect(server.joined?.formed).toEqual(before?.formed);
    expect(server.joined?.incarnation).not.toBe(before?.incarnation);
    expect(triad.record(at)?.incarnation).toBe(server.joined?.incarnation);
  });

  it('does not form a new triad while a formed peer may only be offline', { tags: 'slow' }, async () => {
    const triad = await formed();
    for (const at of everyone) triad.crash(at);
    for (const at of [0, 1]) {
      triad.disk(at).wipe();
      await triad.start(at);
    }
    await triad.world.run({ forMs: 60_000 });
    expect(triad.record(0)?.formed).toBeUndefined();
    await triad.start(2);
    await triad.until(() => triad.allJoined());
    const instances = everyone.map((at) => triad.record(at)?.formed?.formation.instance);
    expect(new Set(instances).size).toBe(1);
  });

  it('gets a new incarnation when it is found damaged', async () => {
    const triad = await formed();
    const before = triad.servers.get(1)?.joined;
    triad.crash(1);
    triad.disk(1).damage();
    const server = await triad.start(1);
    await triad.until(() => server.joined !== undefined, 100);
    expect(server.joined?.formed).toEqual(before?.formed);
    expect(server.joined?.incarnation).not.toBe(before?.incarnation);
    expect(triad.record(1)?.incarnation).toBe(server.joined?.incarnation);
  });

  it('is a learner when an older copy from before the offer was restored', async () => {
    const triad = new FormingHosts(members);
    await triad.start(1);
    await triad.until(() => triad.record(1) !== undefined);
    const backup = triad.disk(1).clone();
    for (const at of [0, 2]) await triad.start(at);
    await triad.until(() => triad.allJoined());
    const before = triad.servers.get(1)?.joined;
    triad.crash(1);
    triad.disk(1).rollback(backup);
    const server = await triad.start(1);
    await triad.until(() => server.joined !== undefined);
    expect(server.joined?.formed).toEqual(before?.formed);
    expect(server.joined?.incarnation).not.toBe(before?.incarnation);
  });

  it('joins neither of two triads that claim it', async () => {
    const [one, other] = [await formed(), await formed2()];
    const triad = new FormingHosts(members, 'mixed');
    triad.disks[0] = one.disk(0).clone();
    triad.disks[1] = other.disk(1).clone();
    triad.network.partition(['a', 'b'], ['c']);
    for (const at of everyone) await triad.start(at);
    await triad.world.run({ forMs: 1_000 });
    triad.network.heal();
    await triad.until(() => triad.servers.get(2)?.peers.isUp(members.endpoints[1]?.id ?? '') === true);
    await triad.world.run({ forMs: 2_000 });
    const { joined, reasons } = triad.servers.get(2) as FormingServer;
    // It may have joined the triad that it met first. After meeting both it joins neither.
    if (joined === undefined) expect(reasons.at(-1)).toMatch(/^a and b belong to different triads/);
    expect(triad.servers.get(0)?.peers.isUp(members.endpoints[1]?.id ?? '')).toBe(false);
  });

  async function formed2(): Promise<FormingHosts> {
    const triad = new FormingHosts(members, 2);
    for (const at of everyone) await triad.start(at);
    await triad.until(() => triad.allJoined());
    return triad;
  }
});

describe('crashes while forming', () => {
  /** Forms a triad under random faults, and checks the invariants at every step. In the end all servers have joined. */
  async function form(seed: number | string, goWrong: (triad: FormingHosts) => Promise<void>): Promise<FormingHosts> {
    const triad = new FormingHosts(members, seed);
    triad.world.onEvent(() => {
      const instances = new Set<string>();
      for (const at of everyone) {
        const formed = triad.record(at)?.formed;
        if (formed !== undefined) instances.add(formed.formation.instance);
        if (triad.servers.get(at)?.joined !== undefined && formed === undefined)
          throw new Error('joined, but not durably');
      }
      if (instances.size > 1) throw new Error('two instances');
    });
    for (const at of everyone) await triad.start(at);
    await goWrong(triad);
    for (const at of everyone) if (!triad.servers.has(at)) await triad.start(at);
    await triad.until(() => triad.allJoined());
    return triad;
  }

  /**
   * Crashes and restarts servers and breaks connections. Returns the server that lost its disk, if `losesDisk` allows
   * one.
   */
  async function crashAround(triad: FormingHosts, losesDisk: boolean): Promise<number | undefined> {
    const random = triad.world.random.fork('crashes');
    let emptied: number | undefined;
    for (let round = random.between(1, 12); round > 0; round--) {
      await triad.world.run({ forMs: random.between(0, random.pick([3, 30, 300])) });
      const at = random.pick(everyone);
      if (!triad.servers.has(at)) await triad.start(at);
      else if (random.chance(0.2)) triad.network.resetAll(hosts[at], random.pick(hosts));
      else {
        triad.crash(at, random.pick(['all-unsynced', 'nothing'] as const));
        if (losesDisk && emptied === undefined && random.chance(0.5)) {
          emptied = at;
          triad.disk(at).wipe();
        }
      }
    }
    return emptied;
  }

  it('repeat with the same seed', { tags: 'slow' }, async () => {
    const play = async (seed: number) => {
      const triad = await form(`disk ${seed}`, async (begun) => void (await crashAround(begun, true)));
      return [triad.world.nowMs, triad.world.events, ...everyone.map((at) => triad.record(at))];
    };
    const outcome = await play(1);
    expect(await play(1)).toEqual(outcome);
    expect(await play(2)).not.toEqual(outcome);
  });

  it.each(everyone)(
    'lead to one instance, wherever server %i crashes',
    { tags: 'slow', timeout: 240_000 },
    async (at) => {
      const undisturbed = await form('steps', async () => {});
      const steps = undisturbed.world.events;
      expect(steps).toBeGreaterThan(50);
      for (const lose of ['all-unsynced', 'nothing'] as const) {
        // The short run crashes one of the three servers at each step.
        const stride = process.env.LIC_LONG === '1' ? 1 : 3;
        for (let step = at % stride; step <= steps; step += stride) {
          const disturbed = await form('steps', async (triad) => {
            await triad.world.run({ until: () => triad.world.events >= step });
            triad.crash(at, lose);
            await triad.world.run({ forMs: step % 2 === 0 ? 0 : 300 });
          });
          expectOneTriad(disturbed);
        }
      }
    },
  );

  it('lead to one instance, whichever servers crash, again and again', { tags: 'slow', timeout: 240_000 }, async () => {
    for (let seed = 0; seed < 50; seed++) {
      expectOneTriad(await form(`crash ${seed}`, async (triad) => void (await crashAround(triad, false))));
    }
  });

  it('lead to one instance even if a disk is lost; its server becomes a learner or a founding member', {
    tags: 'slow',
    timeout: 240_000,
  }, async () => {
    let learners = 0;
    for (let seed = 0; seed < 30; seed++) {
      let emptied: number | undefined;
      const triad = await form(`disk ${seed}`, async (begun) => {
        emptied = await crashAround(begun, true);
      });
      const formed = triad.servers.get(0)?.joined?.formed;
      for (const at of everyone) {
        const joined = triad.servers.get(at)?.joined;
        expect(joined?.formed).toEqual(formed);
        if (joined?.incarnation === formed?.formation.members[at]?.incarnation) continue;
        expect(at).toBe(emptied);
        learners++;
      }
    }
    expect(learners).toBeGreaterThan(0);
  });
});

describe('a directory record', () => {
  it.each([
    ['{"format":4,"incarnation":"x"}', 'FOLDER_FORMAT_UNKNOWN'],
    ['{"incarnation":"x"}', 'FOLDER_RECORD_INVALID'],
    ['{"format":1}', 'FOLDER_RECORD_INVALID'],
    ['{"format":1,"incarnation":"x","more":1}', 'FOLDER_RECORD_INVALID'],
    ['not JSON', 'FOLDER_RECORD_INVALID'],
    ['', 'FOLDER_RECORD_INVALID'],
  ])('is refused: %s', async (text, code) => {
    expect(() => decodeDirectoryRecord(new TextEncoder().encode(text))).toThrow(expect.objectContaining({ code }));
    const triad = new FormingHosts(members);
    const store = createMemoryLogStore(triad.disk(0));
    await store.open();
    await store.saveOwner(new TextEncoder().encode(text));
    await store.close();
    const server = await triad.start(0);
    await triad.world.run({ forMs: 10 });
    expect(server.failure).toMatchObject({ code });
  });
});

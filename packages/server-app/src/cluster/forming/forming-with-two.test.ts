import { ed25519Scheme } from '@lic/core';
import { absentIncarnation } from '@lic/interfaces/internal';
import { beforeAll, describe, expect, it } from 'vitest';
import { posingAs } from '../peers/earlier-releases.test.fixture.ts';
import { makeMembers, type TestMembers } from '../peers/peer-triad.test.fixture.ts';
import { FormingHosts } from './forming-hosts.test.fixture.ts';

let members: TestMembers;
beforeAll(async () => {
  members = await makeMembers(ed25519Scheme);
});
const everyone = [0, 1, 2] as const;

/** Both have the same formation, durably, with their own directories in it and the third as absent. */
function expectFormedWithout(hosts: FormingHosts, absent: number): void {
  const present = everyone.filter((at) => at !== absent);
  const formed = hosts.record(present[0] ?? 0)?.formed;
  expect(formed?.formation.members[absent]).toMatchObject({ incarnation: absentIncarnation });
  expect(formed?.isNew).toBe(false);
  for (const at of present) {
    expect(hosts.record(at)).toEqual({ incarnation: formed?.formation.members[at]?.incarnation, formed });
  }
}

describe('forming with two of three', () => {
  it.each(everyone)('needs lic form at either of the two (absent: %i)', async (absent) => {
    for (const asked of everyone.filter((at) => at !== absent)) {
      const hosts = new FormingHosts(members);
      for (const at of everyone) if (at !== absent) await hosts.start(at);
      await hosts.world.run({ forMs: 3_000 });
      expect(hosts.record(asked)?.formed).toBeUndefined();
      hosts.server(asked).override.activate();
      await hosts.until(() => hosts.allUpJoined(), 3_000);
      expectFormedWithout(hosts, absent);
      // The third comes empty: a learner of the same triad.
      await hosts.start(absent);
      await hosts.until(() => hosts.allUpJoined(), 3_000);
      const { instance, members: formed } = hosts.record(asked)?.formed?.formation ?? {};
      expect(hosts.record(absent)?.formed?.formation.instance).toBe(instance);
      expect(formed?.map(({ incarnation }) => incarnation)).not.toContain(hosts.record(absent)?.incarnation);
    }
  });

  it('does not leave out a running server whose release is too old, since that may have a triad', async () => {
    const hosts = new FormingHosts(members);
    const first = await hosts.start(0);
    await hosts.start(1);
    await hosts.start(2, { transport: posingAs('1.0.0', hosts.network.transport('c')) });
    await hosts.world.run({ forMs: 3_000 });
    first.override.activate();
    await hosts.world.run({ forMs: 3_000 });
    expect(hosts.record(0)?.formed).toBeUndefined();
    expect(first.reasons.at(-1)).toMatch(/^c runs a release of lic before 1\.1\.0/);
  });

  it('forms normally if all three are present, despite the override', async () => {
    const hosts = new FormingHosts(members);
    // All are linked, and the first one's disk keeps the offer waiting.
    const endStall = hosts.disk(0).stall();
    for (const at of everyone) await hosts.start(at);
    await hosts.world.run({ forMs: 1_000 });
    for (const at of everyone) hosts.server(at).override.activate();
    endStall();
    await hosts.until(() => hosts.allUpJoined(), 4_000);
    const incarnations = hosts.record(0)?.formed?.formation.members.map(({ incarnation }) => incarnation);
    expect(incarnations).toEqual(everyone.map((at) => hosts.record(at)?.incarnation));
  });

  it('is not done by one alone, and the override expires', async () => {
    const hosts = new FormingHosts(members);
    (await hosts.start(1)).override.activate();
    await hosts.world.run({ forMs: 6_000 });
    await hosts.start(2);
    await hosts.world.run({ forMs: 10_000 });
    expect(hosts.record(1)?.offer ?? hosts.record(2)?.offer).toBeUndefined();
    expect(hosts.server(1).reasons.at(-1)).toMatch(/a .*can't be reached.*lic form/);
  });

  it('is completed once it was offered, although the third comes in between', async () => {
    const hosts = new FormingHosts(members);
    for (const at of [1, 2]) await hosts.start(at);
    await hosts.world.run({ forMs: 1_000 });
    hosts.server(1).override.activate();
    await hosts.until(() => hosts.record(2)?.offer !== undefined, 3_000);
    // The answer to the offer is lost.
    hosts.network.resetAll('c');
    hosts.crash(2, 'nothing');
    // The override has expired, but the offer stands.
    await hosts.world.run({ forMs: 6_000 });
    await hosts.start(0);
    await hosts.world.run({ forMs: 3_000 });
    expect(hosts.record(1)?.formed).toBeUndefined();
    expect(hosts.server(1).reasons.at(-1)).toMatch(
      /^c can't be reached\. It was about to form a triad with this server/,
    );
    await hosts.start(2);
    await hosts.until(() => hosts.allUpJoined(), 5_000);
    expectFormedWithout(hosts, 0);
  });

  async function formAmidCrashes(seed: number): Promise<FormingHosts> {
    const hosts = new FormingHosts(members, `two-${seed}`);
    const random = hosts.world.random.fork('crashes');
    for (const at of [0, 2]) await hosts.start(at);
    await hosts.world.run({ forMs: 500 });
    for (let round = 0; round < 12; round++) {
      for (const at of [0, 2]) if (hosts.servers.has(at)) hosts.server(at).override.activate();
      await hosts.world.run({ forMs: random.between(1, 60) });
      const at = random.between(0, 1) < 0.5 ? 0 : 2;
      hosts.crash(at, random.between(0, 1) < 0.5 ? 'nothing' : 'all-unsynced');
      await hosts.world.run({ forMs: random.between(0, 400) });
      await hosts.start(at);
      if (round === 8) await hosts.start(1);
    }
    await hosts.until(() => hosts.allUpJoined(), 30_000);
    return hosts;
  }

  it('has the same crashes and records again with the same seed', { tags: 'slow' }, async () => {
    const play = async (seed: number) => {
      const hosts = await formAmidCrashes(seed);
      return [hosts.world.nowMs, hosts.world.events, ...everyone.map((at) => hosts.record(at))];
    };
    const outcome = await play(1);
    expect(await play(1)).toEqual(outcome);
    expect(await play(2)).not.toEqual(outcome);
  });

  it.each([1, 2, 3, 4, 5, 6, 7, 8])('leads to one triad, whoever crashes when (seed %i)', async (seed) => {
    const hosts = await formAmidCrashes(seed);
    const instances = everyone.map((at) => hosts.record(at)?.formed?.formation.instance);
    expect(new Set(instances).size).toBe(1);
    // Two servers with a vote are enough for an election.
    const formed = hosts.record(0)?.formed?.formation.members ?? [];
    const counted = everyone.filter((at) => formed[at]?.incarnation === hosts.record(at)?.incarnation);
    expect(counted.length).toBeGreaterThanOrEqual(2);
  });
});

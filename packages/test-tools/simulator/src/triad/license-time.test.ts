import { dayMs, hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { borrowStore } from '../cluster/borrow-store.ts';
import { minuteMs, Site } from './license-time.test.fixture.ts';
import { backUp } from './rivals.test.fixture.ts';

const weekendMs = 60 * hourMs;
const yearsMs = 800 * dayMs;
const granted = { t: 'granted' };
const setups = [
  { name: 'one server', options: { servers: 1 } },
  { name: 'three servers', options: { servers: 3 } },
  { name: 'three servers with a shared log', options: { servers: 3, log: 'shared' } },
] as const;

describe.each(setups)('$name', { tags: 'slow' }, ({ options }) => {
  it('after a weekend, the first command has the present date, and the outage is no use', async () => {
    const site = await Site.start(options);
    await (await site.session()).hold();
    await site.cluster.run(9 * minuteMs);
    // An offset of the clocks stands for the weekend, so that no virtual time has to pass.
    await site.powerCut({ offsetMs: weekendMs });
    expect(await site.minutesAhead()).toBe(weekendMs / minuteMs);
    expect(await site.notices()).toEqual([]);
    const client = site.cluster.client({ clock: { wallOffsetMs: weekendMs } });
    await site.cluster.during(client.borrow('compare', { store: borrowStore(), for: hourMs }));
    expect(await site.minutesServed()).toBeGreaterThan(5);
    expect(await site.minutesServed()).toBeLessThan(10);
    expect(await site.incidents()).toEqual([]);
  });

  it('a clock that is nine hours ahead at the boot frees no borrowed seat, and is undone', async () => {
    const site = await Site.start(options);
    const client = site.cluster.client();
    await site.cluster.during(client.borrow('compare', { store: borrowStore(), for: hourMs, count: 2 }));
    await site.powerCut({ offsetMs: 9 * hourMs });
    expect(await (await site.session()).checkout()).toMatchObject({ denial: { code: 'NO_SEATS' } });
    site.setClocks(0);
    await site.cluster.run(5_000);
    expect(await site.minutesAhead()).toBe(0);
    expect(await site.notices()).toEqual([]);
    expect(await (await site.session()).checkout()).toMatchObject({ denial: { code: 'NO_SEATS' } });
    expect(await site.incidents()).toEqual([]);
  });

  it('clocks that are years ahead are not followed, which is one incident however often the servers start', async () => {
    const site = await Site.start({ ...options, raft: { snapshotEntries: 2, keepEntries: 0 } });
    site.setClocks(yearsMs);
    await site.cluster.run(11 * minuteMs);
    expect(await site.notices()).toEqual(['TIME_STEP_REFUSED critical']);
    for (let times = 0; times < 2; times++) await site.powerCut({ offsetMs: yearsMs });
    expect(await (await site.session()).checkout()).toMatchObject(granted);
    expect(await site.incidents()).toEqual(['TIME_STEP_REFUSED']);

    site.setClocks(0);
    await site.cluster.run(5_000);
    expect(await site.notices()).toEqual([]);
    expect(await site.minutesAhead()).toBe(0);
  });

  it('a wrong year that was accepted is reset, and no server returns to it', async () => {
    const site = await Site.start(options);
    const { cluster } = site;
    site.setClocks(yearsMs);
    await cluster.run(5_000);
    await site.admin({ verb: 'timeAccept' });
    expect(await (await site.session()).checkout()).toMatchObject({ t: 'denied' });
    expect(await site.admin({ verb: 'timeReset', yes: true })).toMatchObject({ result: { changed: false } });

    site.setClocks(0);
    await cluster.run(2 * minuteMs);
    expect(await site.notices()).toEqual(['TIME_BEHIND critical']);
    expect(await site.admin({ verb: 'time' })).toMatchObject({
      message: expect.stringContaining('lic time reset'),
      result: { agreed: expect.stringMatching(/^2026-/), licenseTime: expect.stringMatching(/^2028-/) },
    });
    expect(await site.admin({ verb: 'timeReset' })).toMatchObject({ t: 'error' });
    expect(await site.admin({ verb: 'timeReset', dryRun: true })).toMatchObject({ result: { changed: true } });
    expect(await site.minutesAhead()).toBeGreaterThan(yearsMs / minuteMs - 5);

    expect(await site.admin({ verb: 'timeReset', yes: true })).toMatchObject({ result: { changed: true } });
    expect(await (await site.session()).checkout()).toMatchObject(granted);
    for (const { name } of cluster.servers) {
      await site.admin({ verb: 'transfer', to: name });
      await cluster.run(5_000);
      expect(await site.minutesAhead()).toBe(0);
    }
    await site.powerCut({});
    expect(await site.minutesAhead()).toBe(0);
    expect(await site.notices()).toEqual([]);
    expect(await site.incidents()).toEqual(['TIME_STEP_REFUSED', 'TIME_RESET']);
  });
});

describe('use is the time in which servers ran', { tags: 'slow' }, () => {
  async function holding(servers: number): Promise<Site> {
    const site = await Site.start({ servers });
    await (await site.session()).hold();
    await site.cluster.run(2 * minuteMs);
    return site;
  }

  it('across an orderly stop of 55 minutes', async () => {
    const site = await holding(1);
    await site.cluster.during(site.cluster.server(1).stop());
    await site.cluster.run(55 * minuteMs);
    await site.cluster.startAll();
    expect(await site.minutesServed()).toBeCloseTo(2, 0);
  });

  it('which the record says every few minutes while a seat is held', async () => {
    const site = await holding(1);
    await site.cluster.run(10 * minuteMs);
    const times = (await site.records()).map(({ at }) => Date.parse(at));
    const pauses = [...times.slice(1), site.cluster.server(1).runtime.now()].map((ms, at) => ms - times[at]!);
    expect(Math.max(...pauses)).toBeLessThanOrEqual(4 * minuteMs);
  });

  it('across a failover', async () => {
    const site = await holding(3);
    (await site.cluster.leader()).kill();
    await site.cluster.run(minuteMs);
    expect(await site.minutesServed()).toBeCloseTo(3, 0);
  });

  it('across a loss of quorum', async () => {
    const site = await holding(3);
    const leader = await site.cluster.leader();
    for (const server of site.cluster.servers) if (server !== leader) server.kill();
    await site.cluster.run(20 * minuteMs);
    await site.cluster.startAll();
    expect(await site.minutesServed()).toBeLessThan(3);
  });

  it('across a paused machine', async () => {
    const site = await holding(1);
    const { runtime } = site.cluster.server(1);
    runtime.pause();
    await site.cluster.run(weekendMs);
    runtime.resume();
    expect(await site.minutesServed()).toBeCloseTo(2, 0);
  });

  it('while the clock is held still, and when it is then stepped forward', async () => {
    const site = await holding(1);
    site.setClocks(-dayMs);
    await site.cluster.run(10 * minuteMs);
    expect(await site.minutesServed()).toBeCloseTo(12, 0);
    site.setClocks(dayMs);
    await site.cluster.run(9 * minuteMs);
    expect(await site.notices()).toEqual(['TIME_LEAP warning']);
    await site.cluster.run(2 * minuteMs);
    expect(await site.minutesAhead()).toBe(dayMs / minuteMs);
    expect(await site.minutesServed()).toBeCloseTo(23, 0);
  });

  it('and an idle server adds nothing to the usage record, even while its clock is behind', async () => {
    const site = await Site.start({ servers: 1 });
    site.setClocks(-dayMs);
    await site.cluster.run(11 * minuteMs);
    const { length } = await site.records();
    await site.cluster.run(30 * minuteMs);
    expect(await site.records()).toHaveLength(length);
  });
});

describe('a step', { tags: 'slow' }, () => {
  it('is not followed sooner because one of three running servers restarts, and becomes the leader', async () => {
    const site = await Site.start({});
    const { cluster } = site;
    site.setClocks(9 * hourMs);
    const standby = cluster.servers.find(({ state }) => state === 'standby')!;
    standby.kill();
    await cluster.startAll();
    await cluster.run(minuteMs);
    await site.admin({ verb: 'transfer', to: standby.name });
    expect(await cluster.leader()).toBe(standby);
    expect(await site.minutesAhead()).toBe(0);
  });

  it('that was reset leaves no date of the wrong year in the status or among the denials', async () => {
    const site = await Site.start({});
    const { cluster } = site;
    site.setClocks(yearsMs);
    await cluster.run(5_000);
    await site.admin({ verb: 'timeAccept' });
    await site.admin({ verb: 'transfer', to: cluster.servers.find(({ state }) => state === 'standby')!.name });
    await (await site.session()).checkout();
    site.setClocks(0);
    await cluster.run(5_000);
    const shown = async () =>
      JSON.stringify([await cluster.status(await cluster.leader()), await site.admin({ verb: 'denials' })]);
    expect(await shown()).toContain('"since":"2028-');
    await site.admin({ verb: 'timeReset', yes: true });
    await cluster.run(5_000);
    expect(await shown()).not.toContain('"2028-');
  });

  it.each([
    ['keeps', {}, granted],
    ['that conflicts with it drops', { name: 'compare', startsAt: '2027-01-01' }, { t: 'denied' }],
  ])('has ended a license, and adding another %s it', async (_, feature, answer) => {
    const site = await Site.start({ servers: 1 });
    await site.powerCut({ offsetMs: yearsMs });
    await site.admin({ verb: 'timeAccept' });
    const features = [{ name: 'merge', version: '12.0', count: 1, ...feature }];
    const license = await site.cluster.signLicense({ id: 'more', features });
    expect(await site.admin({ verb: 'licenseAdd', license })).toMatchObject({ result: { changed: true } });
    site.setClocks(0);
    await site.admin({ verb: 'timeReset', yes: true });
    expect(await site.minutesAhead()).toBe(0);
    expect(await (await site.session()).checkout()).toMatchObject(answer);
  });

  it('is reset once if the leader dies before it answers, and again in a backup from before', async () => {
    const site = await Site.start({});
    const { cluster } = site;
    site.setClocks(yearsMs);
    await cluster.run(5_000);
    await site.admin({ verb: 'timeAccept' });
    const restore = await backUp(cluster);
    site.setClocks(0);
    await cluster.run(5_000);
    const leader = await cluster.leader();
    await (await cluster.link(leader)).sendAdmin(leader.adminToken, { verb: 'timeReset', yes: true });
    await cluster.until('the reset', () => leader.server.inspect().ledger.summary().timeSteps.resets === 1);
    leader.kill();
    expect(await site.minutesAhead()).toBe(0);
    expect(await site.admin({ verb: 'timeReset', yes: true })).toMatchObject({ result: { changed: false } });
    expect((await site.incidents()).filter((code) => code === 'TIME_RESET')).toHaveLength(1);

    for (const server of cluster.servers) if (server.isUp) server.kill();
    await restore(leader);
    await cluster.during(leader.start());
    await cluster.leader();
    await cluster.run(5_000);
    expect(await site.notices()).toEqual(['TIME_BEHIND critical']);
    expect(await site.admin({ verb: 'timeReset', yes: true })).toMatchObject({ result: { changed: true } });
    expect(await site.minutesAhead()).toBe(0);
  });

  it('of any size is followed after a restore', async () => {
    const site = await Site.start({ servers: 1 });
    const restore = await backUp(site.cluster);
    site.cluster.server(1).kill();
    await restore(site.cluster.server(1));
    await site.powerCut({ offsetMs: 90 * dayMs });
    expect(await site.minutesAhead()).toBe((90 * dayMs) / minuteMs);
    expect(await site.incidents()).toEqual([]);
  });

  it('waits for ten minutes during a held upgrade, or for an operator, and can not be reset then', async () => {
    const site = await Site.start({ servers: 1 }, (cluster) => {
      cluster.server(1).ledgerVersions = { min: 1, max: 15 };
    });
    Object.assign(site.cluster.server(1), { ledgerVersions: undefined, holdsUpgrade: true });
    await site.powerCut({ offsetMs: weekendMs });
    expect(await site.minutesAhead()).toBe(0);
    await site.cluster.run(11 * minuteMs);
    expect(await site.minutesAhead()).toBe(weekendMs / minuteMs);

    await site.powerCut({ offsetMs: yearsMs });
    await site.cluster.run(11 * minuteMs);
    expect(await site.incidents()).toEqual(['TIME_STEP_REFUSED']);
    site.setClocks(0);
    expect(await site.notices()).toEqual(['TIME_BEHIND critical']);
    expect(await site.admin({ verb: 'timeReset', yes: true })).toMatchObject({
      message: expect.stringContaining('finalize'),
    });
  });

  it('is followed as soon as the ledger version is raised, if the servers were upgraded over a weekend', async () => {
    const site = await Site.start({ servers: 1 }, (cluster) => {
      cluster.server(1).ledgerVersions = { min: 1, max: 15 };
    });
    site.cluster.server(1).ledgerVersions = undefined;
    await site.powerCut({ offsetMs: weekendMs });
    const { ledger } = site.cluster.server(1).server.inspect();
    await site.cluster.until('the raise', () => ledger.summary().ledgerVersion > 15);
    expect(await site.minutesAhead()).toBe(weekendMs / minuteMs);
  });
});

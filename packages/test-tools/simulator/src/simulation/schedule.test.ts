import { describe, expect, it } from 'vitest';
import { commitsInTime } from './log-capacity.ts';
import { usableLeaseSecondsMin } from './round-trips.ts';
import { generateSchedule, parseSchedule } from './schedule.ts';
import { timingOfRank } from './wan-profile.ts';

describe('a schedule', () => {
  it('is the same for one seed, and survives its file', () => {
    const schedule = generateSchedule(5, 30);
    expect(generateSchedule(5, 30)).toEqual(schedule);
    expect(parseSchedule(JSON.stringify(schedule))).toEqual(schedule);
  });

  it('has the same prefix for any duration', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const [short, long] = [generateSchedule(seed, 10), generateSchedule(seed, 30)];
      expect(long.faults.slice(0, short.faults.length)).toEqual(short.faults);
      expect(long.actions.slice(0, short.actions.length)).toEqual(short.actions);
    }
  });

  it('differs by seed in which faults there are, and whether there are any', () => {
    const kinds = Array.from(
      { length: 40 },
      (_, seed) => new Set(generateSchedule(seed, 60).faults.map(({ kind }) => kind)),
    );
    expect(kinds.some(({ size }) => size === 0)).toBe(true);
    expect(new Set(kinds.map((each) => [...each].sort().join())).size).toBeGreaterThan(30);
  });

  it('has a log that commits within half of the shortest lease, so that `kept` applies to every seed', () => {
    const schedules = Array.from({ length: 300 }, (_, seed) => generateSchedule(seed, 1));
    const tooSlow = schedules.filter(({ plan, clients }) => !commitsInTime(plan, clients.length));
    expect(tooSlow.map(({ seed }) => seed)).toEqual([]);
  });

  it('widens the window of two entries with which three clients on a slow disk lost a seat', () => {
    const { plan, clients } = generateSchedule(654_403_761, 1);
    const drawn = { ...plan, raft: { ...plan.raft, appendsInFlightMax: 2 } };
    expect(commitsInTime(drawn, clients.length)).toBe(false);
    expect(plan.raft).toMatchObject({ appendEntriesMax: 1, appendsInFlightMax: 8 });
  });

  it('has tens of clients on slow disks with the limits of a real server', () => {
    const crowded = Array.from({ length: 300 }, (_, seed) => generateSchedule(seed, 1)).filter(
      ({ clients, plan }) => clients.length >= 12 && plan.sync.maxMs >= 60 && plan.raft.appendEntriesMax === 1_000,
    );
    expect(new Set(crowded.map(({ plan }) => plan.raft.inFlightMax))).toEqual(new Set([undefined]));
  });

  it('counts jobs and consumers as load on a slow disk', () => {
    const { clients, plan } = generateSchedule(3_578_392_636, 1);
    expect([clients.length, plan.jobs, plan.consumers]).toEqual([5, 2, 3]);
    expect(plan.raft).toMatchObject({ appendEntriesMax: 2, appendsInFlightMax: 8 });
  });

  it('has leases of one second only where a checkout and its first heartbeat fit into them', () => {
    const shortest = (isWanted: (roundTripMs: number) => boolean) =>
      Math.min(
        ...Array.from({ length: 300 }, (_, seed) => generateSchedule(seed, 1).plan)
          .filter(({ latency }) => isWanted(2 * latency.maxMs))
          .flatMap(({ features }) => features.flatMap(({ leaseSeconds }) => leaseSeconds ?? [])),
      );
    expect([shortest((ms) => ms === 100), shortest((ms) => ms === 200)]).toEqual([1, 2]);
  });

  it('has leases that outlast a reconnect only if licenses are reloaded', () => {
    const { plan } = generateSchedule(3_532_547_491, 1);
    expect(usableLeaseSecondsMin(plan)).toBe(2);
    expect(usableLeaseSecondsMin({ ...plan, hasReloads: false })).toBe(1);
  });

  it('begins with no lease below the one for which its log was sized', () => {
    for (let seed = 0; seed < 300; seed++) {
      const { plan } = generateSchedule(seed, 1);
      const leases = plan.features.flatMap(({ leaseSeconds }) => leaseSeconds ?? []);
      expect(Math.min(...leases), `seed ${seed}`).toBeGreaterThanOrEqual(usableLeaseSecondsMin(plan));
    }
  });

  it('has the profile wan in some triads: on all servers, on two, or on one', () => {
    const plans = Array.from({ length: 300 }, (_, seed) => generateSchedule(seed, 1).plan);
    const counts = plans.map((plan) => [1, 2, 3].filter((rank) => timingOfRank(plan, rank).heartbeat).length);
    expect(new Set(counts)).toEqual(new Set([0, 1, 2, 3]));
  });

  it('explains what is wrong with an invalid file', () => {
    const schedule = generateSchedule(5, 30);
    expect(() => parseSchedule(JSON.stringify({ ...schedule, seconds: 0 }))).toThrow('seconds');
  });
});

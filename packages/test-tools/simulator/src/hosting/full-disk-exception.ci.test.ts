import { describe, expect, it } from 'vitest';
import { onPair } from './cluster.test.fixture.ts';
import type { HostingCluster } from './cluster.ts';
import { exceptionSummaryOf, hadNoRoomToResume, resumeMsMax, type SetbackFacts } from './full-disk-exception.ts';
import { holdMs, leaseMs } from './office.ts';

/**
 * Cuts the connections of the users' balancer, which returns immediately, and keeps the disk full for more than a hold.
 */
async function cutAndFillDisk(cluster: HostingCluster, seenAs: 'silence' | 'reset'): Promise<void> {
  const { balancers, database, machines } = cluster;
  balancers.separate('east', machines, seenAs);
  balancers.separate('east', []);
  database.noRoomChance = 1;
  await cluster.pass(holdMs + 30_000);
  database.noRoomChance = 0;
  await cluster.pass(resumeMsMax);
}

describe('a long full disk after a silent cut', () => {
  it("leaves a holder lost until there is room, and ends a queuer's wait", () =>
    onPair(async ({ cluster, customer, holder }) => {
      const ann = await holder(customer);
      const bob = cluster.addUser(customer, { isPatient: true });
      void bob.checkout({ queues: true });
      await cluster.pass(1_000);

      await cutAndFillDisk(cluster, 'silence');
      expect(ann.holds).toBe(true);
      expect(cluster.checker.excused).toEqual([
        `${ann.name} reports lost`,
        `${bob.name} has lost its place in the queue: NO_SERVER`,
      ]);
    }));

  it('ends the seat of a holder that reaches only another process for a whole hold', () =>
    onPair(async ({ cluster, first, customer, holder }) => {
      cluster.balancers.separate('east', [first]);
      const ann = await holder(customer);

      await cutAndFillDisk(cluster, 'silence');
      expect(cluster.checker.excused).toEqual([`${ann.name} reports lost`, `${ann.name} has lost its seat: reclaimed`]);
    }));
});

describe('the exception noRoomToResume', () => {
  const timedOutAtMs = 60_000;
  const fullDisk = { fromMs: 45_000, untilMs: 400_000 };
  const lost: SetbackFacts = { kind: 'lost', atMs: leaseMs, timedOutAtMs, fullDisk, reclaimedElsewhereAtMs: undefined };
  const foundNoServer: SetbackFacts = { ...lost, kind: 'foundNoServer', atMs: timedOutAtMs + leaseMs };
  const reclaimed: SetbackFacts = { ...lost, kind: 'reclaimed', atMs: 405_000, reclaimedElsewhereAtMs: 400_000 };

  describe.for([lost, foundNoServer, reclaimed])('for the setback $kind', (facts) => {
    it('applies after a silent cut on a full disk', () => {
      expect(hadNoRoomToResume(facts)).toBe(true);
    });

    it.for<[string, Partial<SetbackFacts>]>([
      ['without a silent cut', { timedOutAtMs: undefined }],
      ['without a full disk', { fullDisk: undefined }],
      ['if there was room at first', { fullDisk: { ...fullDisk, fromMs: timedOutAtMs + resumeMsMax + 1 } }],
      ['if there was room again in time', { fullDisk: { ...fullDisk, untilMs: facts.atMs - resumeMsMax - 1 } }],
    ])('does not apply %s', ([, change]) => {
      expect(hadNoRoomToResume({ ...facts, ...change })).toBe(false);
    });
  });

  it.for<[string, SetbackFacts]>([
    ['the end of a lease that began after the cut', { ...lost, atMs: leaseMs + 1 }],
    ['a search for a server that began later', { ...foundNoServer, atMs: foundNoServer.atMs + resumeMsMax + 1 }],
    ['a reclaim by the process that the user reaches', { ...reclaimed, reclaimedElsewhereAtMs: undefined }],
    ['a reclaim from before the cut', { ...reclaimed, reclaimedElsewhereAtMs: 0 }],
    ['any other setback', { ...reclaimed, kind: 'other' }],
  ])('does not excuse %s', ([, facts]) => {
    expect(hadNoRoomToResume(facts)).toBe(false);
  });

  it('does not excuse a holder whose connection is reset, as a faulty process would do on a full disk', () =>
    onPair(async ({ cluster, customer, holder }) => {
      const ann = await holder(customer);
      await cutAndFillDisk(cluster, 'reset');
      expect(cluster.checker.excused).toEqual([]);
      // The fixture expects no violation at the end.
      const violations = cluster.checker.violations.splice(0);
      expect(violations).toMatchObject([{ rule: 'seatsKept', what: `${ann.name} reports lost` }]);
    }));

  it('is counted by setbacks and by seeds', () => {
    expect(exceptionSummaryOf([{ excused: ['ann reports lost', 'bob reports lost'] }, { excused: [] }])).toBe(
      'The exception noRoomToResume has excused 2 setbacks, in 1 of 2 seeds.\n',
    );
  });
});

// @module-tag long
import { hourMs } from '@lic/runtime/internal/durations';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll } from 'vitest';
import { releasedClients } from './clients/released.ts';
import { expectEqual } from './runner/expectations.ts';
import { type Result, runSuite } from './runner/run-suite.ts';
import type { TriadScenario } from './runner/scenario.ts';
import { chosenClients, testResults } from './testing/suite-tests.ts';

/** Leaves time to build the drivers. */
const suiteMsMax = 900_000;

const isLong = process.env['LIC_LONG'] === '1';

const scenario: TriadScenario = {
  name: 'seats on a recovered server outlast the return of the old site, after a first and a second recovery',
  triad: 'exclusive',
  features: {
    solve: { count: 1 },
    firstIdle: { count: 1 },
    secondIdle: { count: 1 },
    // Its short lease makes it open soon after each recovery.
    mesh: { count: 5, leaseSeconds: 8, borrow: { longestSeconds: 7_200, countMax: 1 } },
  },
  async play(player, { triad, feature, together }) {
    const earlier = await player.open(triad);
    const oldSeat = await earlier.checkout(feature('solve'));
    const idleSeats = {
      firstIdle: await player.checkout(triad, feature('firstIdle')),
      secondIdle: await player.checkout(triad, feature('secondIdle')),
    };

    const loseSiteAndReturn = async (idle: keyof typeof idleSeats): Promise<void> => {
      await together(() => triad.loseFirstSite());
      // The old site has an outdated copy of the first session, and has never heard of the second.
      const products = [earlier, await player.open(triad, { user: 'bob' })];
      const takeSeats = () => Promise.all(products.map((one) => one.checkout(feature('mesh'), { waitMs: 60_000 })));
      const newSeats = await takeSeats();
      const file = await player.file('mesh.borrow');
      await earlier.borrow({ feature: feature('mesh'), file, forMs: hourMs });
      await together(async () => {
        await triad.bootFirstSite();
        await triad.restartSecondSite();
      });

      // Only the recovered server grants, so both sessions have resumed there.
      const laterSeats = await takeSeats();
      for (const seat of newSeats) await seat.untilHolds(true);
      for (const seat of [...newSeats, ...laterSeats]) await seat.checkin();
      await oldSeat.expectKept();
      // A client without a call searches more patiently. Only the recovered server can tell it of the revocation.
      await idleSeats[idle].expectKept();
      await triad.revoke(feature(idle));
      await idleSeats[idle].expectEnd('revoked');
      // A new client asks the first server, which has never heard of the borrow.
      await (await player.open(triad)).returnBorrow(file);
      expectEqual('the holders', await triad.holdersOf(feature('mesh')), []);
    };

    await loseSiteAndReturn('firstIdle');
    await together(() => triad.rejoinFirstSite());
    await loseSiteAndReturn('secondIdle');
    if (!isLong) return;

    // A session that neither instance has ends too, which takes the default reclaim timeout.
    const driver = player.startDriver({});
    const sleeper = await player.checkout(triad, feature('mesh'), { driver });
    await driver.pause();
    await triad.untilTaken(feature('mesh'), 0);
    await together(() => triad.restartSecondSite());
    driver.resume();
    await sleeper.expectEnd('reclaimed', 'recovered');
  },
};

const directory = await TemporaryDirectory.make();
/** CI leaves out the clients that it would have to compile. */
const isPlayed = (id: string): boolean => isLong || id === 'javascript' || id === 'python';
const current = chosenClients(directory.path).filter(({ id }) => isPlayed(id));
const clients = releasedClients(current);
let results: readonly Result[] = [];

beforeAll(async () => {
  results = await runSuite({ clients, scenarios: [scenario], timeoutMs: 120_000 });
}, suiteMsMax);
afterAll(() => directory[Symbol.asyncDispose]());

testResults(clients, [scenario], () => results);

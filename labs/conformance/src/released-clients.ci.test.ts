import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll } from 'vitest';
import { canOwnEtc, withOwnEtc } from './clients/own-etc.ts';
import { releasedClients } from './clients/released.ts';
import { expectFailure } from './runner/expectations.ts';
import { type Result, runSuite } from './runner/run-suite.ts';
import type { Scenario, TriadScenario } from './runner/scenario.ts';
import { crashWithSeat, earlierProgram, longLease, untilHolderIsMissed } from './scenarios/crashes.ts';
import { personalKeysScenario } from './scenarios/hosted/personal-keys.ts';
import { chosenClients, testResults } from './testing/suite-tests.ts';

/** Leaves time to build the drivers. */
const suiteMsMax = 900_000;

const crashScenarios: readonly TriadScenario[] = [
  {
    name: 'crash: a client that names no process gets seats, waits for the hold after a kill, and is told why',
    triad: 'shared',
    features: { solve: longLease, mesh: longLease },
    async play(player, { triad, feature }) {
      await crashWithSeat(player, triad, feature('solve'));
      const product = await player.open(triad);
      const seat = await product.checkout(feature('mesh'));
      await untilHolderIsMissed(player, triad, feature('solve'));
      await expectFailure(product.checkout(feature('solve')), 'NO_SEATS', earlierProgram);
      await seat.expectKept();
    },
  },
];

const directory = await TemporaryDirectory.make();
/** CI leaves out the clients that it would have to compile. */
const isPlayed = (id: string): boolean => process.env['LIC_LONG'] === '1' || id === 'javascript' || id === 'python';
const current = chosenClients(directory.path).filter(({ id }) => isPlayed(id));
const clients = releasedClients(current, '0.7.0').map(withOwnEtc);
const scenarios: readonly Scenario[] = [
  ...crashScenarios,
  personalKeysScenario({ hasOwnEtc: canOwnEtc(directory.path) }),
];
let results: readonly Result[] = [];

beforeAll(async () => {
  results = await runSuite({ clients, scenarios, timeoutMs: 120_000 });
}, suiteMsMax);
afterAll(() => directory[Symbol.asyncDispose]());

testResults(clients, scenarios, () => results);

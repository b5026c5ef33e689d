import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll } from 'vitest';
import { canOwnEtc, withOwnEtc } from './clients/own-etc.ts';
import { releasedClients } from './clients/released.ts';
import { type Result, runSuite } from './runner/run-suite.ts';
import { personalKeysScenario } from './scenarios/hosted/personal-keys.ts';
import { hostedScenarios } from './scenarios/hosted/scenarios.ts';
import { compatibilityScenarios } from './testing/compatibility-scenarios.ts';
import { chosenClients, testResults } from './testing/suite-tests.ts';

/** Leaves time to build the drivers. */
const suiteMsMax = 900_000;

const directory = await TemporaryDirectory.make();
const isLong = process.env.LIC_LONG === '1';
/** CI leaves out the clients that it would have to compile, unless `LIC_CLIENT` names one. */
const isPlayed = (id: string): boolean => isLong || ['javascript', 'python', process.env.LIC_CLIENT].includes(id);
const clients = releasedClients(chosenClients(directory.path).filter(({ id }) => isPlayed(id))).map(withOwnEtc);
const scenarios = [
  ...compatibilityScenarios,
  personalKeysScenario({ hasOwnEtc: canOwnEtc(directory.path) }),
  ...(isLong ? hostedScenarios.filter(({ triad }) => triad === 'hosted') : []),
];
let results: readonly Result[] = [];

beforeAll(async () => {
  results = await runSuite({ clients, scenarios, timeoutMs: 120_000 });
}, suiteMsMax);
afterAll(() => directory[Symbol.asyncDispose]());

testResults(clients, scenarios, () => results);

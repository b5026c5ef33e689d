// @module-tag long
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll } from 'vitest';
import { type Result, runSuite } from './runner/run-suite.ts';
import { hostedScenarios } from './scenarios/hosted/scenarios.ts';
import { chosenClients, testResults } from './testing/suite-tests.ts';

/** Leaves time to build the drivers, and to report a client that fails many scenarios by not answering. */
const suiteMsMax = 900_000;

const directory = await TemporaryDirectory.make();
const clients = chosenClients(directory.path);
let results: readonly Result[] = [];

beforeAll(async () => {
  // One client is played while it is debugged, so its failures should come soon.
  const timeoutMs = clients.length === 1 ? 30_000 : 120_000;
  results = await runSuite({ clients, scenarios: hostedScenarios, timeoutMs });
}, suiteMsMax);
afterAll(() => directory[Symbol.asyncDispose]());

testResults(clients, hostedScenarios, () => results);

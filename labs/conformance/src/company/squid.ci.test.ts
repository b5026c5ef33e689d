// @module-tag long
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll, describe } from 'vitest';
import { type Result, runSuite } from '../runner/run-suite.ts';
import { chosenClients, testResults } from '../testing/suite-tests.ts';
import { Company, missingForCompany } from './company.ts';
import { companyScenarios, jvmScenarios } from './scenarios.ts';

/** Leaves time to build the drivers, and to report a client that fails many scenarios by not answering. */
const suiteMsMax = 900_000;

const directory = await TemporaryDirectory.make();
const company = new Company();
const missing = missingForCompany();
const clients = chosenClients(directory.path).map((one) => company.inside({ ...one, missing: missing || one.missing }));
const java = clients.filter(({ id }) => id === 'java');
const scenarios = companyScenarios(company);
const onJvm = jvmScenarios(company);
let results: readonly Result[] = [];

beforeAll(async () => {
  if (missing === '') await company.start();
  // Each scenario starts drivers, and a client that is starved of CPU for 15 s gives up its proxy.
  const ofAll = await runSuite({ clients, scenarios, fakesAtOnce: 3 });
  results = [...ofAll, ...(await runSuite({ clients: java, scenarios: onJvm }))];
}, suiteMsMax);

afterAll(async () => {
  await company[Symbol.asyncDispose]();
  await directory[Symbol.asyncDispose]();
});

testResults(clients, scenarios, () => results);
if (java.length > 0) describe("with the JVM's properties", () => testResults(java, onJvm, () => results));

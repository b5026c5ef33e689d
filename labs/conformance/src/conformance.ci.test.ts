import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { javascriptClient } from './clients/javascript.ts';
import { registeredClients } from './clients/registration.ts';
import { sharedRecordCases } from './differential/activation/directory-cases.ts';
import { fixedCases } from './differential/fixed-cases.ts';
import { missingForSearch, search } from './differential/search.ts';
import { firstActivationSeed, firstHostedSeed, seedsFrom } from './differential/seeded-cases.ts';
import { type Result, runSuite } from './runner/run-suite.ts';
import { scenarios } from './scenarios/scenarios.ts';
import { testResults } from './testing/suite-tests.ts';

/** Leaves time to report a client that fails many scenarios by not answering. */
const suiteMsMax = 900_000;
/** Other test files run at the same time. */
const timeoutMs = 120_000;

const isLong = process.env.LIC_LONG === '1';
const caseCount = isLong ? 150 : 10;
const historyCount = isLong ? 15 : 2;

const directory = await TemporaryDirectory.make();
const clients = [javascriptClient(directory.path), ...registeredClients()];
let results: readonly Result[] = [];

beforeAll(async () => {
  results = await runSuite({ clients, scenarios, timeoutMs });
}, suiteMsMax);
afterAll(() => directory[Symbol.asyncDispose]());

testResults(clients, scenarios, () => results);

// It is in this file because it uses the same builds of the drivers.
it('the differential test passes its fixed cases and its first seeds', { timeout: suiteMsMax }, async ({ skip }) => {
  const missing = missingForSearch(clients);
  skip(missing !== '', missing);
  const seedsThatFoundBugs = [
    318232946, // A client forgets an end that only a denial has recorded.
    12670240, // A malformed setting does not stop a running client whose last file is removed.
    51702534, // A file that is writable again gives a holder back the seats that it has lost in memory.
  ];
  const ids = [...Object.keys(fixedCases), ...seedsFrom(0, caseCount), ...seedsThatFoundBugs];
  const findings = await search({ teams: clients.map((client) => [client]), ids, directory: directory.path });
  expect(findings.map(({ report }) => report)).toEqual([]);
});

it("each client refreshes and releases another language's activation", { timeout: suiteMsMax }, async ({ skip }) => {
  const missing = missingForSearch(clients);
  skip(missing !== '', missing);
  const teams = clients.map((client, at) => [client, clients.at(at - 1)!]);
  const findings = await search({ teams, ids: Object.keys(sharedRecordCases), directory: directory.path });
  expect(findings.map(({ report }) => report)).toEqual([]);
});

it('all clients on one home pass the first histories of activation', { timeout: suiteMsMax }, async ({ skip }) => {
  const missing = missingForSearch(clients);
  skip(missing !== '', missing);
  const findings = await search({
    teams: [clients],
    ids: [...seedsFrom(firstActivationSeed, historyCount), ...seedsFrom(firstHostedSeed, historyCount)],
    directory: directory.path,
  });
  expect(findings.map(({ report }) => report)).toEqual([]);
});

// @module-tag long
import { builtRelease, whyNotBuilt } from '@lic/support/build-release';
import { previousRelease } from '@lic/support/releases';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll, describe } from 'vitest';
import { type Result, runSuite } from './runner/run-suite.ts';
import { compatibilityScenarios as scenarios } from './testing/compatibility-scenarios.ts';
import { chosenClients, testResults } from './testing/suite-tests.ts';

/** Leaves time to build the release and the drivers. */
const suiteMsMax = 900_000;

const { commit, version } = previousRelease;
const missing = whyNotBuilt(commit);
const directory = await TemporaryDirectory.make();
const clients = chosenClients(directory.path);

afterAll(() => directory[Symbol.asyncDispose]());

describe.skipIf(missing !== undefined)(`with the servers of ${version}${missing ? ` (${missing})` : ''}`, () => {
  let results: readonly Result[] = [];

  beforeAll(async () => {
    const { lic } = await builtRelease(commit);
    results = await runSuite({ clients, scenarios, triadLic: lic, timeoutMs: 120_000 });
  }, suiteMsMax);

  testResults(clients, scenarios, () => results);
});

import { readFile } from 'node:fs/promises';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import type { Plugin } from 'esbuild';
import { expect, it } from 'vitest';
import { javascriptClient } from './clients/javascript.ts';
import { runSuite } from './runner/run-suite.ts';
import { scenarios } from './scenarios/scenarios.ts';

/** A bug in `@lic/client` or its driver: an edit of a file, the scenario that notices it, and what that reports. */
interface PlantedBug {
  readonly name: string;
  readonly edit: readonly [file: string, from: string, to: string];
  readonly scenario: string;
  readonly reason: string;
}

const plantedBugs: readonly PlantedBug[] = [
  {
    name: 'accepts a recorded welcome',
    edit: ['trust.ts', 'welcome.nonce !== nonce', 'false'],
    scenario: 'a welcome must be signed',
    reason: 'for the nonce of another connection',
  },
  {
    name: 'does not compare the certificate',
    edit: ['trust.ts', 'shown === signed', 'true'],
    scenario: 'a welcome must be signed',
    reason: 'for another certificate',
  },
  {
    name: "trusts any server that shows some customer's license",
    edit: ['trust.ts', '!license.names(welcome.server.key)', 'false'],
    scenario: 'a server needs a license',
    reason: 'for a license for another server',
  },
  {
    name: 'checks each grant without those that it holds',
    edit: ['grant-checks.ts', 'held: seats }', 'held: new seats.constructor() }'],
    scenario: 'one client gets no more',
    reason: 'Expected the error NOT_COVERED/COUNT. The call succeeded.',
  },
  {
    name: 'holds a seat beyond its license',
    edit: ['holdings.ts', 'holding.validUntilMs = licensed.coverage.validUntilMs;', ''],
    scenario: 'a seat ends two days after',
    reason: '"holds" two days after the expiry',
  },
  {
    name: 'doubles its lease',
    edit: ['holdings.ts', 'newHolding(grant,', 'newHolding({ ...grant, leaseMs: 2 * leaseMs },'],
    scenario: 'heartbeats keep a seat',
    reason: '"holds" a lease after the last answer',
  },
  {
    name: 'notices only the first activity',
    edit: ['holdings.ts', 'holding.activeMs = monotonicMs', 'holding.activeMs ??= monotonicMs'],
    scenario: 'heartbeats report the time',
    reason: 'although the product was active since',
  },
  {
    name: 'opens the borrow of another host',
    edit: ['verified-borrow.ts', ', host: check.host', ''],
    scenario: 'a borrow is valid only on its host',
    reason: 'Expected the error BORROW_OTHER_HOST',
  },
  {
    name: 'still holds a seat that has ended',
    edit: ['grant.ts', 'get holds(): boolean {', 'get holds(): boolean { if (this.ended) return true;'],
    scenario: 'a revoked seat ends',
    reason: '"holds" after the end',
  },
  {
    name: 'has a driver that drops the version of a borrow',
    edit: ['javascript-driver.ts', 'store, host, feature, version,', 'store, host, feature,'],
    scenario: 'every field with which a borrow',
    reason: 'for another "version"',
  },
  {
    name: 'has a driver that ignores unknown fields',
    edit: ['driver-protocol.ts', 'z.strictObject({ do:', 'z.object({ do:'],
    scenario: 'the driver refuses a field',
    reason: 'was carried out',
  },
];

function planting([file, from, to]: PlantedBug['edit']): Plugin {
  return {
    name: 'planted-bug',
    setup: (build) =>
      build.onLoad(
        { filter: new RegExp(`(packages/client|labs/conformance)/src/(.*/)?${file}$`) },
        async ({ path }) => {
          const source = await readFile(path, 'utf8');
          if (!source.includes(from)) throw new Error(`${file} no longer has "${from}".`);
          return { contents: source.replace(from, to), loader: 'ts' };
        },
      ),
  };
}

it.for(plantedBugs)('the suite notices a client that $name', async ({ edit, scenario, reason }) => {
  await using directory = await TemporaryDirectory.make();
  const results = await runSuite({
    clients: [javascriptClient(directory.path, [planting(edit)])],
    scenarios: scenarios.filter(({ name }) => name.startsWith(scenario)),
  });
  const verdicts = results.map((result) => `${result.outcome}: ${result.reason}`);
  expect(verdicts).toEqual([expect.stringMatching(/^failed: /)]);
  expect(verdicts[0]).toContain(reason);
});

import { readFile } from 'node:fs/promises';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import type { Plugin } from 'esbuild';
import { expect, it } from 'vitest';
import { javascriptClient } from './clients/javascript.ts';
import { caseNames } from './differential/job.ts';
import { missingForSearch, search } from './differential/search.ts';
import { runSuite } from './runner/run-suite.ts';
import { hostedScenarios } from './scenarios/hosted/scenarios.ts';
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
    name: 'takes a restarted hosted server for a proxy',
    edit: ['proxy-fallback-dialer.ts', ' && !mayBeBack', ''],
    scenario: 'hosted seats: ordinary day: a hosted server that has just restarted',
    reason: 'blames the network',
  },
  {
    name: 'waits long for the service while a seat is lost',
    edit: ['hosted-key.ts', 'backgroundRequestMsMax: 10_000', 'backgroundRequestMsMax: 30_000'],
    scenario: 'hosted seats: ordinary day: a laptop that was offline',
    reason: 'for a swallowed request',
  },
  {
    name: 'revives the pause of an old outage',
    edit: ['attempts.ts', '? this.isWithin(attempt, hourMs) &&', '?'],
    scenario: 'hosted seats: ordinary day: a refresh does not revive',
    reason: 'the pause',
  },
  {
    name: 'explains a refusal with an old outage',
    edit: ['hosted-source.ts', 'refusingAddressIn(error) !== undefined', 'false'],
    scenario: 'hosted seats: ordinary day: a call that is refused during the pause',
    reason: 'to have "are paused."',
  },
  {
    name: 'words the checkin of a hosted seat as for a triad',
    edit: ['route.ts', 'this.#explain(outage)', 'outage'],
    scenario: 'hosted seats: ordinary day: a checkin during a move',
    reason: 'meant for a triad',
  },
  {
    name: 'lets a quiet connection hide a login page',
    edit: ['address-book.ts', 'link === null || !isOpen(link)', 'true'],
    scenario: 'ordinary day: a quiet connection',
    reason: 'The advice is wrong',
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
    scenarios: [...scenarios, ...hostedScenarios].filter(({ name }) => name.startsWith(scenario)),
  });
  const verdicts = results.map((result) => `${result.outcome}: ${result.reason}`);
  expect(verdicts).toEqual([expect.stringMatching(/^failed: /)]);
  expect(verdicts[0]).toContain(reason);
});

const activationBugs: readonly PlantedBug[] = [
  {
    name: 'does not share its pause',
    edit: ['attempts.ts', 'return userDirectory &&', 'return undefined &&'],
    scenario: 'one program refreshes',
    reason: 'refreshes in an outage to be 1',
  },
  {
    name: "takes another machine's record for its own",
    edit: ['record-store.ts', 'record?.isHere &&', 'record &&'],
    scenario: 'two machines share a home',
    reason: 'Expected the error NOT_ACTIVATED',
  },
  {
    name: "replaces a user's record as root",
    edit: ['record-store.ts', 'process.geteuid?.() === 0', 'false'],
    scenario: 'a run under sudo -E',
    reason: 'EXPIRED',
  },
  {
    name: 'saves a license that fails its checks',
    edit: ['activations.ts', 'if (record?.error) throw record.error;', ''],
    scenario: 'wrong answers change nothing',
    reason: 'for a changed license',
  },
  {
    name: 'saves a refresh after a deactivation',
    edit: ['activations.ts', '? act() : undefined', '? act() : act()'],
    scenario: 'a late answer',
    reason: 'the remains',
  },
];

it.for(activationBugs)('the cases of activation notice a client that $name', async (bug, { skip }) => {
  const missing = missingForSearch([]);
  skip(missing !== '', missing);
  await using directory = await TemporaryDirectory.make();
  const findings = await search({
    teams: [[javascriptClient(directory.path, [planting(bug.edit)])]],
    ids: caseNames.filter((name) => name.startsWith(`activation: ${bug.scenario}`)),
    directory: directory.path,
  });
  expect(findings.map(({ report }) => report)).toEqual([expect.stringContaining(bug.reason)]);
});

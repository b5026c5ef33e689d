import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { javascriptClient } from '../clients/javascript.ts';
import { registeredClients } from '../clients/registration.ts';
import { releasedClients } from '../clients/released.ts';
import { sharedStoreCases, slowCases } from './fixed-cases.ts';
import { type CaseId, caseOf } from './job.ts';
import { missingForSearch, type SearchOptions, search } from './search.ts';
import { firstActivationSeed, firstHostedSeed, freshSeed, seedsFrom } from './seeded-cases.ts';

const directory = await TemporaryDirectory.make();
const clients = [javascriptClient(directory.path), ...registeredClients()];
const released = releasedClients(clients, '0.4.0');
const firstToActivate = releasedClients(clients, '0.5.0');
const eachAlone = clients.map((client) => [client]);

async function reports(teams: SearchOptions['teams'], ids: readonly CaseId[]): Promise<readonly string[]> {
  return (await search({ teams, ids, directory: directory.path })).map(({ report }) => report);
}

beforeEach(({ skip }) => {
  const missing = missingForSearch([...clients, ...released, ...firstToActivate]);
  skip(missing !== '', missing);
});
afterAll(() => directory[Symbol.asyncDispose]());

describe('the differential test', { timeout: 3_600_000 }, () => {
  it('passes 2000 fresh cases', async () => {
    expect(await reports(eachAlone, seedsFrom(freshSeed(), 2000))).toEqual([]);
  });

  it('passes fresh histories in which two languages share the stores', async () => {
    const pairs = clients.flatMap((client, at) => clients.slice(at + 1).map((other) => [client, other]));
    const histories = seedsFrom(freshSeed(), 250).filter((seed) => caseOf(seed).logins.length > 1);
    expect(await reports(pairs, histories)).toEqual([]);
  });

  it('passes fresh histories of activation, with each client and with all on one home', async () => {
    expect(await reports([clients], seedsFrom(freshSeed(firstActivationSeed), 1000))).toEqual([]);
    expect(await reports(eachAlone, seedsFrom(freshSeed(firstActivationSeed), 250))).toEqual([]);
  });

  it('passes fresh histories of hosted keys, with each client and with all on one home', async () => {
    expect(await reports([clients], seedsFrom(freshSeed(firstHostedSeed), 500))).toEqual([]);
    expect(await reports(eachAlone, seedsFrom(freshSeed(firstHostedSeed), 250))).toEqual([]);
  });

  it('passes fresh histories of an activation that is shared with 0.5.0', async () => {
    const pairs = clients.map((client, at) => [client, firstToActivate.at(at - 1)!]);
    expect(await reports(pairs, seedsFrom(freshSeed(firstActivationSeed), 100))).toEqual([]);
  });

  it('passes the slow cases', async () => {
    expect(await reports([...eachAlone, clients], Object.keys(slowCases))).toEqual([]);
  });

  it.for(released)('passes with a store that is shared with $name', async (old) => {
    const pairs = clients.map((client) => [client, old]);
    expect(await reports(pairs, Object.keys(sharedStoreCases))).toEqual([]);
  });

  it('finds the faults of 0.4.0', async () => {
    const seeds = seedsFrom(0, 250).filter((seed) => !caseOf(seed).needsCurrentDriver);
    const teams = released.map((client) => [client]);
    const found = (await reports(teams, seeds)).join('\n');
    const faults = {
      'a paid license needs its store': /gave STORE_FAILED, but a paid license works without its store/,
      'an error has a wrong cause': /does not have the true cause/,
      'a wrong date is final': /gave \{"code":"EXPIRED","held":0\}, but the model expects \{"code":"seat"/,
      'a living holder loses its seat': /"held":1\}, but the model expects \{"code":"seat","held":2\}/,
      "another vendor's server hides a license": /Expected a seat of .* SERVER_NOT_TRUSTED/,
      'a path is cut at a comma': /OneDrive - Example \(LICENSE_UNREADABLE\)/,
      'a tilde is taken for a directory': /work\/~\/\S+ \(LICENSE_UNREADABLE\)/,
      'Java needs a locale': /Java 0\.4\.0: .*j[?\ufffd]+rg/,
      'Java misreads Windows-1252': /Java 0\.4\.0: The changes are harmless.* LICENSE_SIGNATURE/,
      "Python refuses a mail's text": /Python 0\.4\.0: The changes are harmless/,
      'only C opens a file': /^ {2}C 0\.4\.0: seat$/m,
      'a wrapped line is not named': /does not name line/,
      'an ended trial has no host id': /does not name the host id/,
      'a local denial speaks of queues': /The advice is for servers/,
    };
    expect(Object.entries(faults).filter(([, pattern]) => !pattern.test(found))).toEqual([]);
  });

  it.for(firstToActivate)('finds the faults of activation in $name', async (old) => {
    // A far vendor, a refund late in the file's life, and a second program that waits for a vendor who is down.
    const rare = [171, 146, 2793].map((offset) => firstActivationSeed + offset);
    const seeds = [...seedsFrom(firstActivationSeed, 15), ...rare];
    const found = (await reports([[old]], seeds)).join('\n');
    const faults = {
      'a far vendor locks a user out': /cad far\): expected the result after the end .* "ok", but got "EXPIRED"/,
      'a short program misses an add-on': /cam slow\): expected the result to be "ok", but got "UNKNOWN_FEATURE"/,
      'each start connects': /(routes|requests) within an hour of a request to be/,
      'each process asks': /together \S+: expected the number of requests to be 1, but got [2-4]/,
      'a sleep ends a seat': /despite retake" to be false, but got true/,
      "the site's proxy is ignored": /routes to be \["variable"\], but got \["direct"\]/,
      'a dock holds the seat': /to be "ok", but got "HOST_ID_MISMATCH"/,
      'a dock holds the place': /The release: .* "NOT_ACTIVATED"/,
      'the problem is lost': /to be \{"problem":"\w+",.*, but got \{"isRunningOut"/,
      'a refunded activation runs out': /"SALE_ENDED","isRunningOut":false\}, but got \{"isRunningOut":true/,
    };
    expect(Object.entries(faults).filter(([, pattern]) => !pattern.test(found))).toEqual([]);
  });
});

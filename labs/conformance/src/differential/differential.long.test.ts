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
const released = releasedClients(clients);
const eachAlone = clients.map((client) => [client]);

async function reports(teams: SearchOptions['teams'], ids: readonly CaseId[]): Promise<readonly string[]> {
  return (await search({ teams, ids, directory: directory.path })).map(({ report }) => report);
}

beforeEach(({ skip }) => {
  const missing = missingForSearch([...clients, ...released]);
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

  it('passes fresh histories of an activation that is shared with the previous release', async () => {
    const pairs = clients.map((client, at) => [client, released.at(at - 1)!]);
    expect(await reports(pairs, seedsFrom(freshSeed(firstActivationSeed), 100))).toEqual([]);
  });

  it('passes the slow cases', async () => {
    expect(await reports([...eachAlone, clients], Object.keys(slowCases))).toEqual([]);
  });

  it.for(released)('passes with a store that is shared with $name', async (old) => {
    const pairs = clients.map((client) => [client, old]);
    expect(await reports(pairs, Object.keys(sharedStoreCases))).toEqual([]);
  });
});

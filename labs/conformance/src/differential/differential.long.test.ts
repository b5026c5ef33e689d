import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { javascriptClient } from '../clients/javascript.ts';
import { registeredClients } from '../clients/registration.ts';
import { releasedClients } from '../clients/released.ts';
import { sharedStoreCases, slowCases } from './fixed-cases.ts';
import { type CaseId, caseOf } from './job.ts';
import { missingForSearch, type SearchOptions, search } from './search.ts';
import { freshSeed, seedsFrom } from './seeded-cases.ts';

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

  it('passes the cases with a slow disk', async () => {
    expect(await reports([...eachAlone, clients], Object.keys(slowCases))).toEqual([]);
  });

  it.for(released)('passes with a store that is shared with $name', async (old) => {
    const pairs = clients.map((client) => [client, old]);
    expect(await reports(pairs, Object.keys(sharedStoreCases))).toEqual([]);
  });

  it('finds the faults of 0.4.0', async () => {
    const seeds = seedsFrom(0, 500).filter((seed) => !caseOf(seed).needsCurrentDriver);
    const teams = released.map((client) => [client]);
    const found = (await reports(teams, seeds)).join('\n');
    const faults = {
      //FAULTS
    };
    expect(Object.entries(faults).filter(([, pattern]) => !pattern.test(found))).toEqual([]);
  });
});

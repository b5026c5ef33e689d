import { PostgresCluster, whyNoPostgres } from '@lic/support/postgres';
import { beforeAll, beforeEach, describe } from 'vitest';
import { between, servedSince } from '../releases.ts';
import { restoreDump, stampInPlace } from '../stores.ts';
import { testHostedSample } from './hosted-cases.ts';
import { testImportedCustomers } from './imported-cases.ts';
import type { HostedSample, OpenStore } from './served-seats.ts';

let cluster: PostgresCluster;

beforeAll(async () => {
  if (whyNoPostgres !== undefined) return undefined;
  cluster = await PostgresCluster.start();
  return () => cluster[Symbol.asyncDispose]();
});

beforeEach(({ skip }) => {
  if (whyNoPostgres !== undefined) skip(whyNoPostgres);
});

/**
 * Sets a database's clock to this process's, by functions that hide those of PostgreSQL. A hosting process serves
 * nobody while the two clocks differ.
 */
async function setClock(database: string): Promise<void> {
  const offset = await cluster.primary.sql(`select to_timestamp(${Date.now() / 1000}) - now()`);
  const hide = (name: string): string => `create function public.${name}() returns timestamptz
    return pg_catalog.${name}() + interval '${offset}'`;
  const preferPublic = `alter database ${database} set search_path = public, pg_catalog`;
  await cluster.primary.sql([hide('now'), hide('clock_timestamp'), preferPublic].join(';'), database);
}

const tables = { office: 'lic_office', seats: 'lic_hosting' } as const;

const openDatabase: OpenStore = async (copy, name, arrival) => {
  const database = await restoreDump(cluster, copy.at(`${name}.sql`));
  await setClock(database.name);
  if (arrival === 'inPlace') await cluster.primary.sql(stampInPlace(tables[name]), database.name);
  return database.url;
};

describe.each(servedSince('0.7.0'))('the hosted seats that $version has kept in PostgreSQL', (release) => {
  const sample: HostedSample = { release, kind: 'postgres', openStore: openDatabase };
  testHostedSample(sample);
  if (between('0.8.0').includes(release)) testImportedCustomers(sample);
});

import { describePostgres } from '@lic/support/testing/describe-postgres';
import { carryOutImport, exportRows, planImport } from '@lic/vendor/internal';
import { manyRows, products, SampleOffice, type SampleOptions } from '@lic/vendor/internal/testing/vitest';
import { expect, it } from 'vitest';
import { PostgresStore } from './index.ts';

const customers = Number(process.env['LIC_CUSTOMERS'] ?? 5000);
const timeout = 600_000;

/** Prints how long a step takes. The CPU time is this process's, without the database's. */
async function measured<Result>(name: string, step: () => Promise<Result>): Promise<Result> {
  const startMs = performance.now();
  const before = process.cpuUsage();
  const result = await step();
  const { user, system } = process.cpuUsage(before);
  const seconds = (performance.now() - startMs) / 1000;
  process.stdout.write(`${name}: ${seconds.toFixed(1)} s, ${((user + system) / 1e6).toFixed(1)} s of CPU\n`);
  return result;
}

async function measureImport(place: string, options?: SampleOptions): Promise<void> {
  await using sample = await SampleOffice.make(options);
  await sample.sell(products, { hosting: { addresses: ['tls://*.seats.example.com:443'] } });
  const { office } = sample;
  const rows = manyRows(customers);
  const plan = await measured(`${place}, check of ${customers} customers`, () => planImport(office, rows));
  expect(await measured(`${place}, import`, () => carryOutImport(office, plan))).toEqual({ imported: customers });
  const again = await measured(`${place}, repeat`, () => planImport(office, rows));
  expect(again).toMatchObject({ sales: [], problems: [] });
  const exported = await measured(`${place}, export`, () => exportRows(office, { withKeys: true }));
  expect(exported.filter(({ key, email }) => key && email)).toHaveLength(rows.length);
}

it('imports many customers into a directory', { timeout }, () => measureImport('directory'));

describePostgres(
  'PostgreSQL',
  (cluster) => {
    it('imports many customers', { timeout }, async () => {
      const url = await cluster().createDatabase();
      await measureImport('PostgreSQL', { openStore: (runtime) => new PostgresStore(url, { runtime }) });
    });
  },
  { settings: { fsync: 'on' } },
);

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { lic } from '@lic/server/src/testing/printed.ts';
import { PostgresCluster, postgresPassword, whyNoPostgres } from '@lic/support/postgres';
import { expect, it } from 'vitest';
import { between, nameOf } from './releases.ts';
import { copyOf, sampleOf } from './sample.ts';

async function succeeds(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await lic(...args);
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

/** The contents of an office's journals and documents, by their paths. */
function filesOf(office: string): Record<string, string> {
  const kept = /^(?:journal|catalog|licenses|statements|shop|office\.secret\.id|\.lic.(?:registrations|restores.cust))/;
  const names = readdirSync(office, { recursive: true, encoding: 'utf8' }).filter(
    (name) => kept.test(name) && !name.endsWith('.gitattributes') && statSync(join(office, name)).isFile(),
  );
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(office, name), 'latin1')]));
}

const samples = between('0.2.0').flatMap((release) =>
  ['office', 'sales/office'].map((path) => `${nameOf(release)}/${path}`).filter((name) => existsSync(sampleOf(name))),
);

it.for(samples)('%s comes back from a round trip as a migration would leave it', async (name) => {
  await using office = await copyOf(sampleOf(name));
  const [middle, back] = [office.at('middle'), office.at('back')];
  expect(JSON.parse(await succeeds('office', 'copy', office.path, middle, '--json'))).toMatchObject({ notes: [] });
  await succeeds('office', 'copy', middle, back, '--move');
  await succeeds('office', 'migrate', '--office', office.path);
  expect(filesOf(back)).toEqual(filesOf(office.path));
  expect(readdirSync(back).filter((file) => /\.(?:key|secret)$/.test(file))).toEqual([]);
});

it('each sample comes back the same from two databases, and no message has their password', async ({ skip }) => {
  if (whyNoPostgres !== undefined) skip(whyNoPostgres);
  await using cluster = await PostgresCluster.start();
  for (const name of samples) {
    await using office = await copyOf(sampleOf(name));
    const [first, second] = [await cluster.createDatabase(), await cluster.createDatabase()];
    const outcomes = [
      await lic('office', 'copy', office.path, first),
      await lic('office', 'copy', first, `${first}?application_name=alias`, '--move'),
      await lic('office', 'copy', first, second, '--move'),
      await lic('customers', '--office', first),
      await lic('office', 'copy', second, office.at('back'), '--json'),
    ];
    expect(outcomes).toMatchObject([
      { code: 0, stderr: expect.stringContaining('fsync off') },
      { stderr: expect.stringContaining('requires an empty target') },
      { code: 0 },
      { stderr: expect.stringContaining(`to ${second.replace(/lic:.*@/, '')}.`) },
      { code: 0 },
    ]);
    expect(JSON.stringify(outcomes)).not.toContain(postgresPassword);
    await succeeds('office', 'migrate', '--office', office.path);
    expect(filesOf(office.at('back'))).toEqual(filesOf(office.path));
  }
}, 120_000);

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { lic } from '@lic/command/src/testing/lic.ts';
import { commitAll, git, hasGit } from '@lic/support/git';
import { PostgresCluster, postgresPassword, whyNoPostgres } from '@lic/support/postgres';
import { expect, it } from 'vitest';
import { between } from '../releases.ts';
import { unpackSample } from '../sample.ts';
import { succeeds } from './clerk.ts';

/** The contents of an office's journals and documents, by their paths. */
function filesOf(office: string): Record<string, string> {
  const kept = /^(?:journal|catalog|licenses|statements|shop|office\.secret\.id|\.lic.(?:registrations|restores.cust))/;
  // These concern only git. A copy is a new repository, from which no document was removed.
  const forGit = /(?:\.gitattributes|^journals.removed\.jsonl)$/;
  const names = readdirSync(office, { recursive: true, encoding: 'utf8' }).filter(
    (name) => kept.test(name) && !forGit.test(name) && statSync(join(office, name)).isFile(),
  );
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(office, name), 'latin1')]));
}

const samples = [
  ...between('0.2.0').map((release) => ({ release, part: 'office' })),
  ...between('0.5.0').map((release) => ({ release, part: 'sales/office' })),
];

it.for(samples)(
  '$part of $release.version comes back from a round trip as a migration would leave it',
  async ({ release, part }) => {
    await using office = await unpackSample(release, part);
    const [middle, back] = [office.at('middle'), office.at('back')];
    expect(JSON.parse(await succeeds('office', 'copy', office.path, middle, '--json'))).toMatchObject({ notes: [] });
    await succeeds('office', 'copy', middle, back, '--move');
    await succeeds('office', 'migrate', '--office', office.path);
    expect(filesOf(back)).toEqual(filesOf(office.path));
    expect(readdirSync(back).filter((file) => /\.(?:key|secret)$/.test(file))).toEqual([]);
  },
);

it('each sample comes back the same from two databases, and no message has their password', async ({ skip }) => {
  if (whyNoPostgres !== undefined) skip(whyNoPostgres);
  await using cluster = await PostgresCluster.start();
  for (const { release, part } of samples) {
    await using office = await unpackSample(release, part);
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

it.for(between('0.5.0', '0.5.0'))(
  'after a move from $version, the source and its clones name the target',
  async (release, { skip }) => {
    if (!hasGit) skip('needs git');
    await using sample = await unpackSample(release, 'sales');
    const source = sample.at('office');
    const clone = sample.at('clone');
    const target = sample.at('target');
    await git(source, 'init');
    await commitAll(source);
    await git(source, 'clone', '.', clone);
    expect(await succeeds('office', 'copy', source, target, '--move')).toContain('commit and push');
    await commitAll(source);
    await git(clone, 'pull', '--no-rebase');

    for (const office of [source, clone]) {
      const refusal = { code: 1, stderr: expect.stringContaining(`was moved from ${office} to ${target}.`) };
      expect(await lic('office', 'migrate', '--office', office)).toMatchObject(refusal);
      expect(await lic('customers', 'solo', '--office', office)).toMatchObject(refusal);
    }
  },
);

import { writeFile } from 'node:fs/promises';
import { resolveAccess, resolveServers } from '@lic/common/src/remote/server-list.ts';
import { LicError } from '@lic/interfaces';
import type { Usage } from '@lic/protocol/api';
import { TriadLink } from '@lic/server/src/cli/admin/triad-link.ts';
import { wholeSummary } from '@lic/server/src/cli/reports/figure-source.ts';
import { strayLimits } from '@lic/server/src/cli/reports/stray-lines.ts';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { CapacityReport } from '@lic/usage';
import { expect, it } from 'vitest';
import { compare, InProcessTriad } from '../../../../testing/in-process-triad.ts';
import { lic } from '../../../../testing/lic.ts';

it('lists all features of a large license, by fetching pages', async () => {
  const features = Array.from({ length: 2_100 }, (_, at) => ({ name: `f${at}`, version: '1.0', count: 1 }));
  await using triad = await InProcessTriad.start(features, {}, { isSingle: true });
  const text = await triad.lic('report', '--no-verify');
  expect([text.code, text.stdout.match(/^f\d+ +1\.0 /gm)?.length]).toEqual([0, features.length]);
  const json = JSON.parse((await triad.lic('report', '--no-verify', '--json')).stdout);
  expect([json.features.length, json.pools.length, json.cut, json.record]).toEqual([2_100, 2_100, false, null]);
});

it('finds a user who has left after a restart, and says if the record could not be searched', async () => {
  await using triad = await InProcessTriad.start([compare], {}, { isSingle: true });
  const restart = async (): Promise<void> => {
    await triad.stop(1);
    await triad.start(1);
    await triad.inSync();
  };
  const search = async () => {
    const options = { dir: triad.folder.path };
    using link = new TriadLink(await resolveServers(options), await resolveAccess(options));
    return (await link.run({ verb: 'users', q: 'ana' })).result;
  };
  const client = triad.client('ana');
  await client.checkout('compare');
  await client.close();
  await restart();
  expect(await search()).toEqual({ rows: [expect.objectContaining({ user: 'ana' })], total: 1 });

  await restart();
  await writeFile(triad.at(1, 'data', 'usage', '2000-01-01-000000000001.jsonl.gz'), 'not compressed');
  expect(await search()).toMatchObject({ warning: expect.stringContaining('were not searched') });
});

it('refuses an input that is not a usage record', async () => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('blank'), '\n'.repeat(2 * strayLimits.linesMax));
  expect(await lic('report', directory.at('blank'))).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('not a usage record'),
  });
});

it('takes no summary for whole that an older server has cut or refused', async () => {
  const empty = new CapacityReport({ nowMs: 0 }).end();
  const older =
    (answer: () => Usage) =>
    async ({ detail }: { readonly detail?: string | undefined }): Promise<Usage> => {
      if (detail === 'used') throw new LicError('BAD_MESSAGE', 'Expected "all".');
      return answer();
    };
  const refuse = (): never => {
    throw new LicError('USAGE_RECORD_UNREADABLE', 'The response is too large.');
  };
  const query = { detail: 'used' } as const;
  expect(
    await wholeSummary(
      query,
      older(() => empty),
    ),
  ).toBe(empty);
  expect(
    await wholeSummary(
      query,
      older(() => ({ ...empty, cut: true })),
    ),
  ).toBeUndefined();
  expect(await wholeSummary(query, older(refuse))).toBeUndefined();
});

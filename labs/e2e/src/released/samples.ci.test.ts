import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { checkUsage } from '@lic/core';
import { prepareTriadDirectory } from '@lic/server/src/site/triad/triad-directory.ts';
import { lic } from '@lic/server/src/testing/printed.ts';
import { freeBasePort } from '@lic/support/free-ports';
import { serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { linesOfPaths } from '@lic/usage/node';
import { describe, expect, it } from 'vitest';
import { unpackLogs } from './packed-logs.ts';
import { nameOf, selectedReleases } from './releases.ts';
import { copyOf, readSample, sampleOf } from './sample.ts';

describe.each(selectedReleases)('what $version has stored', async (release) => {
  const sample = sampleOf(nameOf(release));
  const { status, vendorKey } = await readSample(sample);

  it('starts three current servers', async () => {
    const directory = await copyOf(sample);
    await unpackLogs(directory.path);
    await using triad = await TriadUnderTest.reopen(directory.path, 'tls');
    await triad.healthyLeader();
    const { grants, licenseHash } = await triad.status();
    expect({ grants, licenseHash }).toEqual({ grants: status.grants, licenseHash: status.licenseHash });
  });

  // Version 0.0.0 has no backups.
  if (release.ledgerVersion < 8) return;

  it('is restored from its backup, with licenses, policy, administrators and usage record', async () => {
    const directory = await copyOf(sample);
    for (const server of serverNames) await rm(directory.at('triad', server, 'data'), { recursive: true });
    // A restore asks the configured servers, so they get ports that no other test uses.
    await prepareTriadDirectory({ directory: directory.at('triad'), basePort: await freeBasePort(), overrides: {} });
    const config = directory.at('triad/primary/config.yaml');
    const restored = await lic('restore', directory.at('triad.backup'), '-c', config, '--yes', '--json');
    expect(restored).toMatchObject({ code: 0, stderr: '' });

    await using triad = await TriadUnderTest.reopen(directory.path, 'tls');
    await triad.healthyLeader();
    const { grants, licenseHash } = await triad.status();
    expect({ grants, licenseHash }).toEqual({ grants: status.grants, licenseHash: status.licenseHash });
    const access = ['--servers', triad.addresses('tls').join(), '--vendor-key', vendorKey, '--json'];
    const as = async (name: string, ...args: readonly string[]): Promise<unknown> =>
      JSON.parse((await lic(...args, ...access, '--token-file', directory.at(`${name}.secret`))).stdout);
    expect(await as('olga', 'policy', 'show')).toMatchObject({ text: expect.stringContaining('includeBorrow') });
    expect(await as('rolf', 'policy', 'show')).toMatchObject({ code: 'UNAUTHORIZED' });
    const { last } = await checkUsage(linesOfPaths([join(sample, 'triad/primary/data')]), { vendorKey });
    expect(await as('olga', 'report', 'verify', '--known', `${last?.record}:${last?.hash}`)).toMatchObject({
      broken: null,
      first: { record: 1 },
    });
  });
});

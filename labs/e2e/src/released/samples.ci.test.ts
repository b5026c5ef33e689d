import { rm } from 'node:fs/promises';
import { lic } from '@lic/command/src/testing/lic.ts';
import { checkUsage } from '@lic/core';
import { ledgerVersions } from '@lic/core/internal/ledger';
import { prepareTriadDirectory } from '@lic/setup/src/triad/triad-directory.ts';
import { freeBasePort } from '@lic/support/free-ports';
import { LicProcess } from '@lic/support/lic-process';
import type { TemporaryDirectory } from '@lic/support/temporary-directory';
import { serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { linesOfPaths } from '@lic/usage/node';
import { describe, expect, it } from 'vitest';
import { unpackLogs } from './packed-logs.ts';
import { servedSince } from './releases.ts';
import { readTriadFacts, unpackSample } from './sample.ts';

/** Servers and commands connect to the configured servers, so these get ports that no other test uses. */
async function moveToFreePorts(sample: TemporaryDirectory): Promise<void> {
  await prepareTriadDirectory({ directory: sample.at('triad'), basePort: await freeBasePort(), overrides: {} });
}

describe.each(servedSince('0.0.0'))('what $version has stored', (release) => {
  it('starts three current servers, which keep its state and activate their ledger version', async () => {
    await using sample = await unpackSample(release);
    const { status } = await readTriadFacts(sample);
    await unpackLogs(sample.at('triad'));
    await using triad = await TriadUnderTest.reopen(sample.path, 'tls');
    await triad.healthyLeader();
    // `lic triad` rewrites the configurations, so no server holds the upgrade.
    await triad.until('the upgrade is complete', ({ ledgerVersion }) => ledgerVersion === ledgerVersions.max);
    const { grants, licenseHash } = await triad.agreed();
    expect({ grants, licenseHash }).toMatchObject({ grants: status.grants, licenseHash: status.licenseHash });
    const access = ['--dir', triad.triadPath, '--json'];
    expect(JSON.parse((await lic('consume', 'render', ...access)).stdout)).toMatchObject({ left: 94 });
  });

  it('recovers a triad from the data of one server', { tags: 'long' }, async () => {
    await using sample = await unpackSample(release);
    const { status } = await readTriadFacts(sample);
    await unpackLogs(sample.at('triad/primary'));
    await moveToFreePorts(sample);
    await using _survivor = new LicProcess('serve', '-c', sample.at('triad/primary/config.yaml'));
    const ask = (...args: readonly string[]) => lic(...args, '--dir', sample.at('triad'), '--json');
    await expect.poll(() => ask('recover', '--yes')).toMatchObject({ code: 0 });
    await expect
      .poll(async () => JSON.parse((await ask('status')).stdout))
      .toMatchObject({
        quorum: true,
        licenseHash: status.licenseHash,
        grants: status.grants.map(({ id }) => ({ id })),
      });
  });

  // Version 0.0.0 has no backups.
  if (release.ledgerVersion < 8) return;

  it('is restored from its backup, with licenses, policy, administrators and usage record', async () => {
    await using sample = await unpackSample(release);
    const { status, vendorKey } = await readTriadFacts(sample);
    const { last } = await checkUsage(linesOfPaths([sample.at('triad/primary/data')]), { vendorKey });
    for (const server of serverNames) await rm(sample.at('triad', server, 'data'), { recursive: true });
    await moveToFreePorts(sample);
    const config = sample.at('triad/primary/config.yaml');
    const restored = await lic('restore', sample.at('triad.backup'), '-c', config, '--yes', '--json');
    expect(restored).toMatchObject({ code: 0, stderr: '' });

    await using triad = await TriadUnderTest.reopen(sample.path, 'tls');
    await triad.healthyLeader();
    const { grants, licenseHash } = await triad.status();
    expect(licenseHash).toBe(status.licenseHash);
    // A restore accepts today's date, which ends the lingering seats and borrows whose time has passed.
    const now = new Date().toISOString();
    const isUnexpired = ({ until }: { readonly until?: string }) => until === undefined || until > now;
    expect(grants.filter(isUnexpired)).toMatchObject(status.grants.filter(isUnexpired));
    const access = ['--servers', triad.addresses('tls').join(), '--vendor-key', vendorKey, '--json'];
    const as = async (name: string, ...args: readonly string[]): Promise<unknown> =>
      JSON.parse((await lic(...args, ...access, '--token-file', sample.at(`${name}.secret`))).stdout);
    expect(await as('olga', 'policy', 'show')).toMatchObject({ text: expect.stringContaining('includeBorrow') });
    expect(await as('rolf', 'policy', 'show')).toMatchObject({ code: 'UNAUTHORIZED' });
    expect(await as('olga', 'report', 'verify', '--known', `${last?.record}:${last?.hash}`)).toMatchObject({
      broken: null,
      first: { record: 1 },
    });
  });
});

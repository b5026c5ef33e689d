import { appendFile, copyFile, readdir, rm } from 'node:fs/promises';
import { logDirectory } from '@lic/common/src/config/data-paths.ts';
import { printedBy } from '@lic/common/src/testing/printed.ts';
import { ledgerVersions } from '@lic/core/internal/ledger';
import { startWithLedgerVersion } from '@lic/server/src/testing/other-release.ts';
import { GivenBackup } from '@lic/setup/src/by-key/replacement/given-backup.ts';
import { until } from '@lic/support/waiting';
import { describe, expect, it } from 'vitest';
import { compare, InProcessTriad } from '../../../testing/in-process-triad.ts';
import { lic } from '../../../testing/lic.ts';

const raised = /raises the ledger version from 14 to 15.* no server can run a release older than 1\.1\.0\./;

/** A server that has lost its data, and a backup of it. */
async function lostServer({ ledgerVersion = 14, isHeld = false, hasShorterLeases = false }) {
  const site = await InProcessTriad.configured([{ ...compare, leaseSeconds: 600 }], {}, { isSingle: true });
  const signedMs = Date.now();
  const config = await site.config(1);
  const [path, file] = [site.at(1, 'config.yaml'), site.folder.at('backup.gz')];
  {
    await using _running = await startWithLedgerVersion(config, ledgerVersion);
    expect(await site.lic('backup', file)).toMatchObject({ code: 0 });
  }
  await rm(logDirectory(config.data), { recursive: true });
  if (isHeld) await appendFile(path, 'holdUpgrade: true\n');
  if (hasShorterLeases) {
    // A restore takes the newer license, and the time of issue is in whole seconds.
    await until('the next second', async () => Date.now() >= signedMs + 1_000 || undefined);
    await copyFile(await site.sign([compare]), config.license[0] ?? '');
  }
  const restore = (...more: string[]) => lic('restore', file, '-c', path, ...more);
  const restoredVersion = async () => {
    await site.start(1, { holdUpgrade: true });
    return (await site.until('a leader', () => true)).ledgerVersion;
  };
  return Object.assign(site, { path, file, data: config.data, restore, restoredVersion });
}

describe('lic restore', () => {
  it('says nothing about rollbacks if the backup has the newest ledger version', async () => {
    await using site = await lostServer({ ledgerVersion: ledgerVersions.max });
    expect((await site.restore()).stdout).not.toContain('older than');
  });

  it('warns that the upgrade becomes final if the configuration lacks the hold', async () => {
    await using site = await lostServer({});
    const stdout = expect.stringMatching(
      /has ledger version 14\. Unless a server has `holdUpgrade`.* older than 2\.0\.0\./,
    );
    expect(await site.restore()).toMatchObject({ code: 2, stdout });
  });

  it('keeps a held upgrade, and names the oldest release', async () => {
    await using site = await lostServer({ isHeld: true });
    expect((await site.restore('--yes')).stdout).toMatch(/has ledger version 14\..* older than 1\.1\.0\./);
    expect(await site.restoredVersion()).toBe(14);
  });

  it.each([true, false])('asks before it raises the ledger version (held: %s)', async (isHeld) => {
    await using site = await lostServer({ isHeld, hasShorterLeases: true });
    expect(await site.restore()).toMatchObject({ code: 2, stdout: expect.stringMatching(raised) });
    expect(JSON.parse((await site.restore('--json')).stdout)).toMatchObject({
      code: 'NOT_CONFIRMED',
      rollback: expect.stringMatching(raised),
    });
    expect(await readdir(site.data)).not.toContain('log');
    expect(await site.restore('--yes')).toMatchObject({ code: 0, stdout: expect.stringMatching(raised) });
    expect(await site.restoredVersion()).toBe(15);
  });
});

it('lic setup, which asks no questions, refuses a backup that would end a held upgrade', async () => {
  await using site = await lostServer({ isHeld: true, hasShorterLeases: true });
  await using backup = await GivenBackup.open(site.file);
  await expect(printedBy(() => backup.restore(site.path))).rejects.toMatchObject({
    code: 'RESTORE_NOT_POSSIBLE',
    message: expect.stringContaining(`remove \`holdUpgrade\` from ${site.path}`),
  });
  expect(await readdir(site.data)).not.toContain('log');
});

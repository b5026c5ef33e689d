import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { logDirectory } from '@lic/common/src/config/data-paths.ts';
import { fileLogStore } from '@lic/consensus';
import { whyNoLocalCluster } from '@lic/consensus-etcd/internal';
import { startLocalCluster } from '@lic/consensus-etcd/local-cluster';
import { ledgerVersions } from '@lic/core/internal/ledger';
import { runtime } from '@lic/runtime';
import { startWithLedgerVersion } from '@lic/server/src/testing/other-release.ts';
import { describe, expect, it } from 'vitest';
import { compare, InProcessTriad } from '../../../testing/in-process-triad.ts';
import { lic } from '../../../testing/lic.ts';

const { max } = ledgerVersions;
const usable = { code: 0, stdout: expect.not.stringContaining('too new') };
const tooNew = {
  code: 2,
  stdout: expect.stringMatching(
    new RegExp(`^error +data .* too new .* ledger version ${max + 1}, .* up to ${max}\\. .*\\(LEDGER_VERSION\\)$`, 'm'),
  ),
};

const configured = (overrides = {}) =>
  InProcessTriad.configured([compare], { snapshotEntries: 10, ...overrides }, { isSingle: true });
const check = (site: InProcessTriad) => lic('serve', '--check', '-c', site.at(1, 'config.yaml'));

/** Adds enough log entries for several snapshots. */
async function work(site: InProcessTriad): Promise<void> {
  for (let turn = 0; turn < 20; turn++) expect(await site.lic('undrain', 'lic1')).toMatchObject({ code: 0 });
}

async function contentsOf(directory: string): Promise<readonly string[]> {
  const names = (await readdir(directory)).sort();
  return Promise.all(names.map(async (name) => `${name} ${await readFile(join(directory, name), 'base64')}`));
}

/** The server's release is upgraded to a later one, whose data is then checked by this one. */
async function expectTooNewAfterUpgrade(site: InProcessTriad): Promise<void> {
  const config = await site.config(1);
  expect(await check(site), 'without data').toMatchObject(usable);
  {
    await using _running = await startWithLedgerVersion(config, max);
    await work(site);
    expect(await check(site), 'beside a running server').toMatchObject(usable);
  }
  await (await startWithLedgerVersion({ ...config, snapshotEntries: 1_000 }, max + 1))[Symbol.asyncDispose]();
  expect(await check(site), 'in the log').toMatchObject(tooNew);
  await using _running = await startWithLedgerVersion(config, max + 1);
  await work(site);
  expect(await check(site), 'in a snapshot').toMatchObject(tooNew);
}

describe('lic serve --check', () => {
  it('fails if a newer release has raised the ledger version', async () => {
    await using site = await configured();
    await expectTooNewAfterUpgrade(site);
    // The segments may still have the entry that raised the version.
    const directory = logDirectory((await site.config(1)).data);
    for (const name of await readdir(directory)) if (name.endsWith('.seg')) await rm(join(directory, name));
    expect(await check(site), 'only in a snapshot').toMatchObject(tooNew);
  });

  it('fails if a newer release has formed the triad, and changes no file', async () => {
    await using site = await configured();
    const config = await site.config(1);
    await (await startWithLedgerVersion(config, max + 1))[Symbol.asyncDispose]();
    const before = await contentsOf(logDirectory(config.data));
    expect(await check(site)).toMatchObject(tooNew);
    expect(await contentsOf(logDirectory(config.data))).toEqual(before);
  });

  it('fails if the data directory has a newer format', async () => {
    await using site = await configured();
    const store = fileLogStore({ directory: logDirectory((await site.config(1)).data), runtime });
    await store.open();
    await store.saveOwner(new TextEncoder().encode('{"format":99}'));
    await store.close();
    expect(await check(site)).toMatchObject({ code: 2, stdout: expect.stringContaining('(FOLDER_FORMAT_UNKNOWN)') });
  });

  it('reads the log in etcd, and only warns if etcd is down', async ({ skip }) => {
    const missing = whyNoLocalCluster();
    if (missing !== undefined) skip(missing);
    const cluster = await startLocalCluster({ runtime });
    await using site = await configured({ consensus: { kind: 'etcd', endpoints: cluster.endpoints } });
    {
      await using _stopped = cluster;
      await expectTooNewAfterUpgrade(site);
    }
    const stdout = expect.stringMatching(/^warning +consensus +The ledger version in etcd could not be checked/m);
    expect(await check(site)).toMatchObject({ code: 0, stdout });
  });
});

import { existsSync } from 'node:fs';
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openBorrow } from '@lic/client';
import { fileBorrowStore } from '@lic/client/node';
import { fileLogStore } from '@lic/consensus';
import { checkUsage, createLedger, type Ledger, type UsageLine, verifyLicense } from '@lic/core';
import type { LogEntry } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import { runtime } from '@lic/runtime';
import { beforeAll, describe, expect, it } from 'vitest';
import { readServerConfig } from '../../src/config/server-config.ts';
import { readIdentity } from '../../src/keys/key-files.ts';
import { linesOfPaths } from '../../src/report/record-files.ts';
import { TemporaryFolder } from '../../src/testing/temporary-folder.ts';
import { TriadUnderTest } from '../triad-under-test.ts';
import { unpackLogs } from './packed-logs.ts';
import { nameOf, releases, versionOf } from './releases.ts';
import { writeSample } from './write-sample.ts';

const servers = ['primary', 'secondary-1', 'secondary-2'];
/** Writing a sample waits for the signature of the usage record. */
const writingMsMax = 1_200_000;

describe.each(releases.map((release) => ({ ...release, name: nameOf(release) })))(
  'what $name has stored',
  (release) => {
    const sample = join(import.meta.dirname, 'samples', release.name);
    /** The last output of the release's own `lic status`. */
    let status: StatusReport;
    let vendorKey: string;

    beforeAll(async () => {
      if (process.env.LIC_GENERATE === '1' && !existsSync(sample)) await writeSample(await versionOf(release), sample);
      status = JSON.parse(await readFile(join(sample, 'status.json'), 'utf8'));
      vendorKey = (await readFile(join(sample, 'triad/vendor/vendor.pub'), 'utf8')).trim();
    }, writingMsMax);

    const newLedger = (): Ledger =>
      createLedger({
        async verifyLicense(text) {
          await verifyLicense(text, vendorKey);
        },
      });
    /** Applies the entries after `index`, up to the index of that status. */
    const apply = async (ledger: Ledger, entries: readonly LogEntry[], index: number): Promise<void> => {
      const wanted = entries.filter((entry) => entry.index > index && entry.index <= (status.hashIndex ?? 0));
      for (const { index: at, kind, data } of wanted) {
        if (kind !== 'command') continue;
        await ledger.prepare(data);
        ledger.apply(at, data);
      }
    };

    it.each(servers)('replays to the same state from the log and the snapshots of %s', async (server) => {
      await using folder = await TemporaryFolder.make();
      await cp(join(sample, 'triad', server), folder.path, { recursive: true });
      await unpackLogs(folder.path);
      const store = fileLogStore({ directory: folder.at('data/log') });
      const { entries, damage } = await store.open();
      expect(damage).toBeUndefined();
      const [whole, restored] = [newLedger(), newLedger()];
      await apply(whole, entries, 0);
      const snapshot = await store.readSnapshot();
      await restored.restore(snapshot!.chunks);
      await apply(restored, entries, snapshot!.meta.index);
      await store.close();
      expect([whole.hash(), restored.hash()]).toEqual([status.stateHash, status.stateHash]);
      expect(whole.summary()).toMatchObject({ ledgerVersion: release.ledgerVersion, sessions: status.sessions });
      expect([...whole.grants()].map(({ id }) => id)).toEqual(status.grants.map(({ id }) => id));

      const lines: UsageLine[] = [];
      const visit = (line: UsageLine | undefined): void => {
        if (line !== undefined) lines.push(line);
      };
      const verdict = await checkUsage(linesOfPaths([folder.at('data')]), { vendorKey, visit });
      expect(verdict).toMatchObject({ broken: null, first: { record: 1 }, signed: expect.anything() });
      const { records, hash } = whole.usage();
      expect(lines[records - 1]).toMatchObject({ n: records, hash });
    });

    it('is read as the configuration and identity of a server', async () => {
      const config = await readServerConfig(join(sample, 'triad/primary/config.yaml'));
      expect(config).toMatchObject({
        profile: { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 },
        lease: 120_000,
        drift: 0.02,
        failback: 'sticky',
        snapshotEntries: 20,
        usage: { keepDays: 36_500 },
      });
      const license = await verifyLicense(await readFile(config.license[0]!, 'utf8'), vendorKey);
      expect((await readIdentity(config.identity)).publicKey).toBe(license.servers[0]?.key);
    });

    it('opens as a borrow on its own host, until the borrow expires', async () => {
      await using folder = await TemporaryFolder.make();
      await cp(join(sample, 'compare.borrow'), folder.at('compare.borrow'));
      const store = fileBorrowStore(folder.at('compare.borrow'));
      const until = Date.parse(status.grants.find(({ state }) => state === 'borrowed')?.until ?? '');
      const at = (now: number) =>
        openBorrow({ store, vendorKey, host: 'desk', runtime: { ...runtime, now: () => now } });
      {
        await using open = await at(until - 60_000);
        expect(open).toMatchObject({ holds: true, borrow: { feature: 'compare', user: 'ann', untilMs: until } });
      }
      await expect(at(until)).rejects.toMatchObject({ code: 'BORROW_OVER' });
    });

    it('starts three current servers', { timeout: 60_000 }, async () => {
      const folder = await TemporaryFolder.make();
      await cp(sample, folder.path, { recursive: true });
      await unpackLogs(folder.path);
      await using triad = await TriadUnderTest.reopen(folder.path, 'tls');
      await triad.whole();
      const { grants, licenseHash } = await triad.status();
      expect({ grants, licenseHash }).toEqual({ grants: status.grants, licenseHash: status.licenseHash });
    });
  },
);

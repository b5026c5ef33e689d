import { appendFile, rm } from 'node:fs/promises';
import { logDirectory } from '@lic/common/src/config/data-paths.ts';
import { expect, it } from 'vitest';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';
import { lic } from '../../../testing/lic.ts';

it('applies a reread lease, keeps it without the key, and previews the wait of a restore', async () => {
  await using site = await InProcessTriad.start([{ name: 'cad', version: '1.0', count: 1 }], {}, { isSingle: true });
  const leaseMs = () => site.server(1).inspect().ledger.summary().settings?.leaseMs;
  const backup = site.folder.at('backup.gz');
  expect(await site.lic('backup', backup)).toMatchObject({ code: 0 });
  await site.reread(1, { lease: 3_600_000 });
  await site.until('the new lease', () => leaseMs() === 3_600_000);

  await site.stop(1);
  await site.start(1);
  const { noticeDetails } = await site.inSync();
  expect(noticeDetails.map(({ code }) => code)).not.toContain('SETTING_PENDING');
  expect(leaseMs()).toBe(3_600_000);

  await site.stop(1);
  await rm(logDirectory((await site.config(1)).data), { recursive: true });
  await appendFile(site.at(1, 'config.yaml'), 'lease: 1h\n');
  const { stdout } = await lic('restore', backup, '-c', site.at(1, 'config.yaml'));
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain('checkouts resume 4321 s after startup');
});

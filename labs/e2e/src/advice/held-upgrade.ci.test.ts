import { readFile, writeFile } from 'node:fs/promises';
import { compare, InProcessTriad } from '@lic/command/src/testing/in-process-triad.ts';
import { lic } from '@lic/command/src/testing/lic.ts';
import { ledgerVersions, oldestReleaseFor } from '@lic/core/internal/ledger';
import { startWithLedgerVersion } from '@lic/server/src/testing/other-release.ts';
import { LicProcess } from '@lic/support/lic-process';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { follow, type Terminal } from './follow.ts';

const earlierVersion = ledgerVersions.max - 1;

it('a held upgrade is no fault, and a reread makes it final', async () => {
  await using site = await InProcessTriad.configured([compare], {}, { isSingle: true });
  const terminal: Terminal = { lic: (...args) => (args[0] === 'serve' ? lic(...args) : site.lic(...args)), until };
  const untilActive = (version: number) =>
    until(`ledger version ${version}`, async () => {
      const { open, ledgerVersion } = await site.status();
      return open && ledgerVersion === version;
    });
  const earlierRelease = await startWithLedgerVersion(await site.config(1), earlierVersion);
  await earlierRelease[Symbol.asyncDispose]();

  const config = site.at(1, 'config.yaml');
  const withoutHold = await readFile(config, 'utf8');
  await writeFile(config, `${withoutHold}holdUpgrade: true\n`);
  await using _server = new LicProcess('serve', '-c', config);
  await untilActive(earlierVersion);
  const held = await terminal.lic('status');
  expect(held.code).toBe(0);
  expect(held.stdout).toContain(
    `The upgrade is held by lic1. The oldest release to roll back to is ${oldestReleaseFor(earlierVersion)}.`,
  );

  await follow(terminal, 'UPGRADE_HELD', {
    'lic serve --reread -c CONFIG': {
      before: () => writeFile(config, withoutHold),
      values: { CONFIG: config },
      shows: /^The server reloaded its configuration\.\n$/,
    },
  });
  await untilActive(ledgerVersions.max);
  expect((await terminal.lic('status')).stdout).not.toContain('roll back');
});

import { verifyLicenses } from '@lic/core';
import { createLedger, lastingYieldVersion, timeStepsVersion } from '@lic/core/internal/ledger';
import { dayMs } from '@lic/runtime/internal/durations';
import { SimulatedDisk } from '@lic/testkit';
import { expect, it } from 'vitest';
import { licensesOf } from '../../cluster/license/licenses-of.ts';
import { vendors } from '../../sessions/testing/licenses.ts';
import { TestTriad } from '../../sessions/testing/test-triad.ts';
import { applyTo } from './restore-data-directory.ts';
import { awaitsRestoredStep, restoreSharedLog } from './restore-shared-log.ts';

/** Restores a backup that is 100 days old. */
async function restored({ ledgerVersion, isYielding = false }: { ledgerVersion: number; isYielding?: boolean }) {
  const triad = await TestTriad.start();
  const { runtime, licenseFile } = triad;
  const license = await verifyLicenses(licenseFile, vendors.first.publicKey);
  const ledger = createLedger({ verifyLicense: () => {} });
  const nowMs = Math.floor(runtime.now());
  const backupMs = nowMs - 100 * dayMs;
  const opened = applyTo(ledger, {
    kind: 'open',
    at: backupMs,
    ...licensesOf(license),
    settings: triad.ledger.summary().settings!,
    isNew: true,
    ledgerVersion,
  });
  const yielded = applyTo(ledger, { kind: 'yield', at: backupMs, on: isYielding });
  async function* usageLines() {
    yield [...opened, ...yielded].map(({ line }) => line);
  }
  const usage = { fileSystem: new SimulatedDisk().fileSystem(), folder: '/usage' };
  await restoreSharedLog({ runtime, ledger, license, usage, usageLines: usageLines(), seed: async () => {} });
  return { ledger, nowMs, backupMs };
}

it.for([timeStepsVersion - 1, timeStepsVersion])(
  'an old backup of ledger version %i moves to the present only if the step is not counted as use',
  async (ledgerVersion) => {
    const { ledger, nowMs, backupMs } = await restored({ ledgerVersion });
    const atMs = ledgerVersion < timeStepsVersion ? backupMs : nowMs;
    expect(ledger.summary()).toMatchObject({
      ledgerVersion,
      isOpen: false,
      isYielding: false,
      licenseTimeMs: atMs,
      recoveredAtMs: atMs,
    });
    expect(awaitsRestoredStep(ledger)).toBe(ledgerVersion < timeStepsVersion);
    applyTo(ledger, { kind: 'tick', at: atMs + 1 });
    expect(awaitsRestoredStep(ledger)).toBe(false);
  },
);

it.for([lastingYieldVersion - 1, lastingYieldVersion])(
  'a backup of ledger version %i that yields to another instance still yields',
  async (ledgerVersion) => {
    const { ledger } = await restored({ ledgerVersion, isYielding: true });
    expect(ledger.summary()).toMatchObject({ isOpen: false, isYielding: true });
  },
);

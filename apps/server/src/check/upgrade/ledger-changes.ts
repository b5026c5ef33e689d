// The changes that depend on the settings, the license and the state in the log.
import { initialSettings, wantedSettingsOf } from '@lic/common/src/config/ledger-settings.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import type { Ledger, LedgerSettings } from '@lic/core';
import { ledgerLimits } from '@lic/core/internal';
import { runtime } from '@lic/runtime';
import { dayMs } from '@lic/runtime/internal/durations';
import { changed, type Finding } from '../finding.ts';

/** The ledger version of the previous release. */
const previousLedgerVersion = 15;
/** The size of a grant without its vendor data, in the answer to a resume. It varies a little with the feature's name. */
const typicalGrantBytes = 350;

const settingKeys = [
  ['lease', 'leaseMs'],
  ['drift', 'drift'],
  ['margin', 'marginMs'],
  ['borrowMargin', 'borrowMarginMs'],
  ['allowShortLeases', 'allowShortLeases'],
] as const satisfies readonly (readonly [keyof ServerConfig, keyof LedgerSettings])[];

export function ledgerChanges(config: ServerConfig, ledger: Ledger): readonly Finding[] {
  const findings = [olderRelease(ledger), longOutage(ledger), yielding(ledger), checkoutsPerClient(ledger)];
  return [...ignoredSettings(config, ledger), ...findings.filter((finding) => finding !== undefined)];
}

function ignoredSettings(config: ServerConfig, ledger: Ledger): readonly Finding[] {
  const active = { ...initialSettings, ...ledger.summary().settings };
  const wanted = wantedSettingsOf(config);
  return settingKeys.flatMap(([key, setting]) => {
    if (wanted[setting] === undefined || wanted[setting] === active[setting]) return [];
    const activeText = settingText(setting, active);
    return changed(
      key,
      `This file has ${settingText(setting, wanted)}, but ${activeText} is in effect. The file's value takes effect when the upgrade is final, if all servers have it. To keep the active value, set \`${key}: ${activeText}\`.`,
    );
  });
}

/** A value as a configuration has it. */
function settingText(setting: keyof LedgerSettings, settings: Partial<LedgerSettings>): string {
  const value = settings[setting];
  if (typeof value !== 'number' || setting === 'drift') return String(value);
  if (value > 60_000 && value % 60_000 === 0) return `${value / 60_000}m`;
  return value % 1_000 === 0 ? `${value / 1_000}s` : `${value}ms`;
}

function olderRelease(ledger: Ledger): Finding | undefined {
  const { ledgerVersion } = ledger.summary();
  if (ledgerVersion >= previousLedgerVersion) return undefined;
  return changed(
    'data',
    `The log has ledger version ${ledgerVersion}, so servers may run a release before 1.1.0, which this release refuses as peers. Follow "From a release before 1.1.0" on the manual's page Upgrading.`,
  );
}

function longOutage(ledger: Ledger): Finding | undefined {
  const behindMs = runtime.now() - ledger.summary().licenseTimeMs;
  const { followedStepMsMax } = ledgerLimits;
  if (behindMs <= followedStepMsMax) return undefined;
  return changed(
    'data',
    `The log's time is ${Math.floor(behindMs / dayMs)} days behind this machine's clock, and servers no longer follow a step of more than ${followedStepMsMax / dayMs} days automatically. If \`lic status\` shows TIME_STEP_REFUSED after the start, run \`lic time accept\`.`,
  );
}

function yielding(ledger: Ledger): Finding | undefined {
  if (!ledger.summary().isYielding) return undefined;
  return changed(
    'data',
    'These servers deny checkouts with OTHER_INSTANCE, and no longer reopen after a timer. Resolve this before the upgrade: `lic status` shows the next steps.',
  );
}

function checkoutsPerClient(ledger: Ledger): Finding | undefined {
  const { listedGrantsBytesMax, smallGrantsPerSessionMax } = ledgerLimits;
  let largest = { name: '', bytes: 0 };
  for (const { name, vendorData = '' } of ledger.license()?.features ?? []) {
    const bytes = Buffer.byteLength(JSON.stringify(vendorData));
    if (bytes > largest.bytes) largest = { name, bytes };
  }
  const limit = listedGrantsBytesMax / (typicalGrantBytes + largest.bytes);
  const seats = ledger.pools().reduce((sum, { count }) => sum + (count === 'uncounted' ? Infinity : count), 0);
  if (limit >= smallGrantsPerSessionMax || seats <= limit) return undefined;
  return changed(
    'license',
    `The vendor data of ${largest.name} lowers the limit of one client from ${smallGrantsPerSessionMax} checkouts to about ${Math.floor(limit / 100) * 100}. If a service needs more, spread its checkouts over several clients.`,
  );
}

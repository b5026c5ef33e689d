import type { LedgerSettings, LedgerSummary } from '@lic/core';
import { changedSettingsVersion } from '@lic/core/internal/ledger';
import { type Notice, notice } from '@lic/protocol';
import { activeValue, isAgreed, pendingKeys, type SettingKey } from '../../cluster/members/wanted-settings.ts';
import type { ServerFacts } from '../../cluster/replica/server-facts.ts';

/** A server of the license. Its facts are undefined if it does not answer. */
interface AskedServer {
  readonly name: string;
  readonly facts: Pick<ServerFacts, 'wantedSettings'> | undefined;
}

const configKeys: Readonly<Record<SettingKey, string>> = {
  leaseMs: 'lease',
  drift: 'drift',
  marginMs: 'margin',
  borrowMarginMs: 'borrowMargin',
  allowShortLeases: 'allowShortLeases',
};

/** One notice for each setting that a server's configuration changes, until the change is in the log. */
export function pendingSettingNotices(
  { settings, ledgerVersion }: Pick<LedgerSummary, 'settings' | 'ledgerVersion'>,
  servers: readonly AskedServer[],
): readonly Notice[] {
  if (settings === null) return [];
  const wanted = servers.map(({ facts }) => facts?.wantedSettings);
  const needsUpgrade = ledgerVersion < changedSettingsVersion;
  return pendingKeys(settings, wanted).map((key) => {
    const about = configKeys[key];
    const text = differenceText(key, settings, servers);
    const fullText = needsUpgrade ? `${text} A change needs ledger version ${changedSettingsVersion}.` : text;
    if (!isAgreed(key, wanted)) return notice('SETTING_PENDING', fullText, { about });
    const advice = needsUpgrade
      ? `The new value takes effect when the upgrade is final. To keep the active value, remove \`${about}\` from the configurations.`
      : 'No action is needed. The new value takes effect within seconds.';
    return notice('SETTING_PENDING', fullText, { about, severity: 'info', advice });
  });
}

function differenceText(key: SettingKey, active: LedgerSettings, servers: readonly AskedServer[]): string {
  const configured = servers.map(({ name, facts }) => {
    if (facts === undefined) return `${name}: no response`;
    const value = facts.wantedSettings?.[key];
    return `${name}: ${value === undefined ? 'not set' : valueText(key, value)}`;
  });
  const activeText = valueText(key, activeValue(active, key));
  return `The active \`${configKeys[key]}\` is ${activeText}, which differs from the configuration (${configured.join(', ')}).`;
}

function valueText(key: SettingKey, value: number | boolean): string {
  return typeof value === 'number' && key !== 'drift' ? `${value / 1_000} s` : String(value);
}

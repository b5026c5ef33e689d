// The settings that each server's configuration asks for, and how they relate to those in the log (guarantee L1 Lease).
import type { LedgerSettings } from '@lic/core';
import { ledgerLimits } from '@lic/core/internal';
import { coveringSettings } from '@lic/core/internal/ledger';
import type { ServerOptions } from '../../options/server-options.ts';
import type { ServerFacts } from '../replica/server-facts.ts';

export type SettingKey = keyof LedgerSettings;

/** The settings that a server wants, as it reports them. A missing key asks for no change. */
export type WantedSettings = NonNullable<ServerFacts['wantedSettings']>;

const settingKeys: readonly SettingKey[] = ['leaseMs', 'drift', 'marginMs', 'borrowMarginMs', 'allowShortLeases'];

/** The settings that this server wants now, without undefined values. Undefined if it wants none. */
export function wantedBy({
  wantedSettings = {},
}: Pick<ServerOptions, 'wantedSettings'>): Partial<LedgerSettings> | undefined {
  const wanted = pick(wantedSettings, settingKeys);
  return Object.keys(wanted).length === 0 ? undefined : wanted;
}

/** The value of a setting in the log. */
export function activeValue(active: LedgerSettings, key: SettingKey): number | boolean {
  return active[key] ?? ledgerLimits.borrowMarginMs;
}

/** The keys for which any of these servers wants another value than the active one. */
export function pendingKeys(
  active: LedgerSettings,
  servers: readonly (WantedSettings | undefined)[],
): readonly SettingKey[] {
  return settingKeys.filter((key) =>
    servers.some((wanted) => wanted?.[key] !== undefined && wanted[key] !== activeValue(active, key)),
  );
}

/**
 * Whether all servers want the same value. A server without the key does not agree, because after a recovery or a
 * restore only its own configuration could tell it about a longer lease.
 */
export function isAgreed(key: SettingKey, servers: readonly (WantedSettings | undefined)[]): boolean {
  const value = servers[0]?.[key];
  return value !== undefined && servers.every((wanted) => wanted?.[key] === value);
}

/** The changes on which a server and all others agree. Undefined if there are none. */
export function agreedChanges(
  active: LedgerSettings,
  own: WantedSettings,
  others: readonly (WantedSettings | undefined)[],
): Partial<LedgerSettings> | undefined {
  const keys = pendingKeys(active, [own]).filter((key) => isAgreed(key, [own, ...others]));
  return keys.length === 0 ? undefined : pick(own, keys);
}

/** The settings of a new triad. An earlier triad may have had those of any server, so the longest holds count. */
export function formingSettings(
  options: Pick<ServerOptions, 'settings' | 'wantedSettings'>,
  others: readonly WantedSettings[],
): LedgerSettings {
  const own = { ...options.settings, ...wantedBy(options) };
  return others
    .map((wanted): LedgerSettings => ({ ...own, ...pick(wanted, settingKeys) }))
    .reduce(coveringSettings, own);
}

function pick(wanted: WantedSettings, keys: readonly SettingKey[]): Partial<LedgerSettings> {
  return Object.fromEntries(keys.flatMap((key) => (wanted[key] === undefined ? [] : [[key, wanted[key]]])));
}

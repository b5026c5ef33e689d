import type { LedgerSettings } from '@lic/core';
import { defaultSettings, ledgerLimits } from '@lic/core/internal';
import type { ServerConfig } from './server-config.ts';

/** The settings of a new triad whose configuration sets none. */
export const initialSettings: LedgerSettings = { ...defaultSettings, borrowMarginMs: ledgerLimits.borrowMarginMs };

/** The replicated settings that the configuration sets. A key that it lacks leaves the log's value as it is. */
export function wantedSettingsOf(config: ServerConfig): Partial<LedgerSettings> {
  const { lease, drift, margin, borrowMargin, allowShortLeases } = config;
  return {
    ...(lease !== undefined && { leaseMs: lease }),
    ...(drift !== undefined && { drift }),
    ...(margin !== undefined && { marginMs: margin }),
    ...(borrowMargin !== undefined && { borrowMarginMs: borrowMargin }),
    ...(allowShortLeases !== undefined && { allowShortLeases }),
  };
}

import { logDirectory, usageDirectory } from '@lic/common/src/config/data-paths.ts';
import { initialSettings, wantedSettingsOf } from '@lic/common/src/config/ledger-settings.ts';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { readIdentity } from '@lic/common/src/keys/key-files.ts';
import { fileLogStore } from '@lic/consensus';
import { encodeConfiguration } from '@lic/consensus/internal';
import { adminKeyOf, encodeBase64url } from '@lic/core/internal';
import { ledgerVersions } from '@lic/core/internal/ledger';
import { runtime } from '@lic/runtime';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { formFromLedger } from '@lic/server-app/internal';
import type { TriadDirectory } from '../triad/triad-directory.ts';
import { localMs } from './calendar.ts';
import { demoDemands } from './demands.ts';
import { type LicenseFields, scheduleAdministration, scheduleCases } from './events.ts';
import { demoPeople } from './people.ts';
import { RecordWriter } from './record-writer.ts';
import { SimulatedTriad } from './simulated-triad.ts';
import { type RunningJob, scheduleDay, scheduleRunningJobs } from './work.ts';

/** The size of a generated site. */
export interface SiteSize {
  /** From 60 to 612. */
  readonly users: number;
  /** The length of its history, at least 30. */
  readonly days: number;
  /** Makes jobs this many times more frequent, and as much shorter. */
  readonly pace: number;
}

/** Options of {@link writeHistory}. */
export interface HistoryOptions extends SiteSize {
  /** When the history ends. */
  readonly nowMs: number;
  /** The licenses before and after the purchase. */
  readonly licenses: readonly [LicenseFields, LicenseFields];
}

/** The end of a history. */
export interface History {
  readonly records: number;
  readonly running: readonly RunningJob[];
  /** The secret of the administrator olga. */
  readonly token: string;
}

/**
 * Simulates the site's past with the real ledger, and fills the servers' empty data directories with its usage record
 * and its state. The servers continue from there as after a restart.
 */
export async function writeHistory({ servers }: TriadDirectory, options: HistoryOptions): Promise<History> {
  const { users, days, pace, nowMs, licenses } = options;
  const configs = await Promise.all(servers.map(({ configPath }) => readServerConfig(configPath)));
  const identities = await Promise.all(configs.map(({ identity }) => readIdentity(identity)));
  const [config, primary] = [configs[0]!, identities[0]!];
  const [token, otherToken] = [encodeBase64url(runtime.random(32)), encodeBase64url(runtime.random(32))];
  const [olga, rolf] = [(await adminKeyOf(token)).publicKey, (await adminKeyOf(otherToken)).publicKey];

  const triad = new SimulatedTriad(localMs(nowMs, days + 1, 17));
  const people = demoPeople(users);
  const stage = { triad, people, demands: demoDemands(people), random: seededRandom('demo'), nowMs };
  const settings = { ...initialSettings, ...wantedSettingsOf(config) };
  triad.apply({ kind: 'open', ...licenses[0], settings, isNew: true, ledgerVersion: ledgerVersions.current });
  scheduleAdministration(stage, { primary: primary.publicKey, olga, rolf }, licenses[1]);
  scheduleCases(stage);
  const running = scheduleRunningJobs(stage);

  const record = new RecordWriter(usageDirectory(config.data));
  for (let daysAgo = days; daysAgo >= 0; daysAgo--) {
    scheduleDay(stage, daysAgo, pace);
    await record.append(await triad.runUntil(Math.min(nowMs, localMs(nowMs, daysAgo - 1, 0)), primary));
  }
  for (const { data } of configs.slice(1)) await record.copyTo(usageDirectory(data));
  const stores = configs.map(({ data }, at) => ({
    id: identities[at]!.publicKey,
    store: fileLogStore({ directory: logDirectory(data), runtime }),
  }));
  await formFromLedger({ runtime, stores, encodeConfiguration, ledger: triad.ledger });
  return { records: triad.ledger.usage().records, running, token };
}

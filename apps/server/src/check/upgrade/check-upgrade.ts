// The defaults and rules that have changed since the previous release. The lists in this directory are emptied when
// work on the next version starts (CONTRIBUTING.md, Making a release). An upgrade is pending while the log has an older
// ledger version, so a release without a new one needs another sign.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { usageDirectory } from '@lic/common/src/config/data-paths.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { lockFileName } from '@lic/consensus/internal';
import { errorMessage } from '@lic/interfaces';
import type { StoredLedger, UpgradeState } from '../check-data-version.ts';
import { changed, type Finding, passed, warning } from '../finding.ts';
import { busyPoolChanges } from './busy-pools.ts';
import { configChanges } from './config-changes.ts';
import { directoryChanges } from './directory-changes.ts';
import { ledgerChanges } from './ledger-changes.ts';
import { nameChanges } from './name-changes.ts';
import { policyChanges } from './policy-changes.ts';
import { readRecentUse } from './recent-use.ts';

/** The server whose upgrade is checked. */
export interface CheckedServer {
  /** The file of the configuration. */
  readonly path: string;
  readonly config: ServerConfig;
  /** Otherwise the directory is not asked again, since each wrong password counts towards a lockout. */
  readonly isDirectoryReadable: boolean;
}

const unseen =
  'This check can\'t see web pages, proxies, scripts or products, so also read "When you upgrade" in the changelog.';

/** Lists the changes that affect a site, until its upgrade is final. No finding is an error. Never rejects. */
export async function checkUpgrade(server: CheckedServer, upgrade: UpgradeState): Promise<readonly Finding[]> {
  try {
    if (upgrade.kind === 'none') return [];
    if (upgrade.kind === 'unknown') return await changesWithoutLog(server);
    const changes = await allChanges(server, upgrade.ledger);
    if (changes.length === 0) return [passed('upgrade', `No changed default affects this server's files. ${unseen}`)];
    return [...changes, changed('changelog', unseen)];
  } catch (error) {
    return [warning('upgrade', `The effects of the upgrade could not be checked: ${errorMessage(error)}`)];
  }
}

async function allChanges(server: CheckedServer, ledger: StoredLedger): Promise<readonly Finding[]> {
  const { path, config, isDirectoryReadable } = server;
  const use = await readRecentUse(usageDirectory(config.data));
  return [
    ...ledgerChanges(config, ledger),
    ...(await configChanges(path, config)),
    ...nameChanges(ledger, use),
    ...policyChanges(ledger, use),
    ...(isDirectoryReadable ? await directoryChanges(config, ledger) : []),
    ...busyPoolChanges(config.alerts, ledger, use),
  ];
}

/** The previous release leaves a usage record, but no file for the kernel's lock. */
async function changesWithoutLog({ path, config }: CheckedServer): Promise<readonly Finding[]> {
  const isPrevious = existsSync(usageDirectory(config.data)) && !existsSync(join(config.data, lockFileName));
  if (!isPrevious) return [];
  const unread = "The log can't be read, so changes to the lease, the policy and the license are not listed.";
  return [...(await configChanges(path, config)), changed('changelog', `${unread} ${unseen}`)];
}

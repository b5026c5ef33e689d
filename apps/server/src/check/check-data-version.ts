import type { EtcdConfig } from '@lic/common/src/config/consensus-config.ts';
import { logDirectory } from '@lic/common/src/config/data-paths.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { productVersion } from '@lic/common/src/system/product-version.ts';
import { nodeFileSystem } from '@lic/consensus';
import { peekLog as peekLocalLog } from '@lic/consensus/internal';
import type { LogReader } from '@lic/consensus-etcd/internal';
import type { Ledger } from '@lic/core';
import { createLedger, ledgerVersions } from '@lic/core/internal/ledger';
import { errorCode, errorMessage, isLicError } from '@lic/interfaces';
import { decodeDirectoryRecord } from '@lic/server-app/internal';
import { readEtcdLog } from '../backup/etcd-log.ts';
import { type Finding, failed, warning } from './finding.ts';

/** The errors for data in a format that this release does not support. */
const formatErrors: readonly string[] = ['STORE_VERSION', 'FOLDER_FORMAT_UNKNOWN', 'CONSENSUS_REFUSED', 'LOG_DAMAGED'];
/** A running server may delete a file between the listing of its directory and the read. */
const readsMax = 3;

/**
 * Reports an error if the replicated log is too new for this release, so that the server would be fenced. The log of a
 * plug-in engine is not checked.
 */
export async function checkDataVersion(config: ServerConfig): Promise<readonly Finding[]> {
  // The ledger only has to read the log. The server verifies the licenses when it applies them.
  const ledger = createLedger({ verifyLicense: () => Promise.resolve() });
  const { kind } = config.consensus;
  try {
    if (kind === 'raft') await readLocalLog(logDirectory(config.data), ledger);
    if (kind === 'etcd') await readEtcdLog(config.consensus as EtcdConfig, preparing(ledger));
    return [];
  } catch (error) {
    if (isLicError(error, 'LEDGER_VERSION')) return [failed('data', error, tooNewText(error.details['version']))];
    if (formatErrors.includes(errorCode(error))) return [failed('data', error)];
    // Other checks report files that can't be read, and a server deals with damage when it starts.
    if (kind === 'raft') return [];
    return [warning('consensus', `The ledger version in etcd could not be checked: ${errorMessage(error)}`)];
  }
}

async function readLocalLog(directory: string, ledger: Ledger): Promise<void> {
  for (let reads = 1; ; reads++) {
    try {
      const owner = await peekLocalLog(nodeFileSystem(), directory, ledger);
      if (owner !== undefined) decodeDirectoryRecord(owner);
      return;
    } catch (error) {
      if (errorCode(error) !== 'ENOENT' || reads === readsMax) throw error;
    }
  }
}

function preparing(ledger: Ledger): LogReader {
  return {
    onSnapshot: (chunks) => ledger.restore(chunks),
    async onEntry({ kind, data }) {
      if (kind === 'command') await ledger.prepare(data);
    },
  };
}

function tooNewText(version: unknown): string {
  const found =
    typeof version === 'number'
      ? `It uses ledger version ${version}, but lic ${productVersion} supports only up to ${ledgerVersions.max}.`
      : `lic ${productVersion} does not support the format of its snapshot.`;
  return `The replicated log is too new for this release. ${found} Reinstall the newer release.`;
}

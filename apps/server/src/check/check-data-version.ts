import { isEtcd } from '@lic/common/src/config/consensus-config.ts';
import { logDirectory } from '@lic/common/src/config/data-paths.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { productVersion } from '@lic/common/src/system/product-version.ts';
import { nodeFileSystem } from '@lic/consensus';
import { peekLog as peekLocalLog } from '@lic/consensus/internal';
import type { LogReader } from '@lic/consensus-etcd/internal';
import { createLedger, ledgerVersions } from '@lic/core/internal/ledger';
import { errorCode, errorMessage, isLicError, type LogEntry } from '@lic/interfaces';
import { decodeDirectoryRecord } from '@lic/server-app/internal';
import { readEtcdLog } from '../backup/etcd-log.ts';
import { type Finding, failed, warning } from './finding.ts';

/** The errors for data in a format that this release does not support. */
const formatErrors: readonly string[] = ['STORE_VERSION', 'FOLDER_FORMAT_UNKNOWN', 'CONSENSUS_REFUSED', 'LOG_DAMAGED'];
/** A running server may delete a file between the listing of its directory and the read. */
const readsMax = 3;

/** A ledger with all its views. */
export type StoredLedger = ReturnType<typeof createLedger>;

/**
 * What a log says about the upgrade to this release. `none`: the log is empty, or the upgrade is final.
 * `unknown`: the log can't be read, or belongs to a plug-in engine.
 */
export type UpgradeState =
  | { readonly kind: 'none' }
  | { readonly kind: 'unknown' }
  | { readonly kind: 'pending'; readonly ledger: StoredLedger };

export interface CheckedLog {
  readonly findings: readonly Finding[];
  readonly upgrade: UpgradeState;
}

/**
 * Reports an error if the replicated log is too new for this release, so that the server would be fenced. The log of a
 * plug-in engine is not checked.
 */
export async function checkDataVersion({ consensus, data }: ServerConfig): Promise<CheckedLog> {
  const refused = (finding: Finding): CheckedLog => ({ findings: [finding], upgrade: { kind: 'none' } });
  const unread = (...findings: Finding[]): CheckedLog => ({ findings, upgrade: { kind: 'unknown' } });
  try {
    if (consensus.kind === 'raft') return { findings: [], upgrade: await readLocalLog(logDirectory(data)) };
    if (!isEtcd(consensus)) return unread();
    const replay = new Replay();
    await readEtcdLog(consensus, replay);
    return { findings: [], upgrade: replay.upgrade };
  } catch (error) {
    if (isLicError(error, 'LEDGER_VERSION'))
      return refused(failed('data', error, tooNewText(error.details['version'])));
    if (formatErrors.includes(errorCode(error))) return refused(failed('data', error));
    // Other checks report files that can't be read, and a server deals with damage when it starts.
    if (consensus.kind === 'raft') return unread();
    return unread(warning('consensus', `The ledger version in etcd could not be checked: ${errorMessage(error)}`));
  }
}

async function readLocalLog(directory: string): Promise<UpgradeState> {
  for (let reads = 1; ; reads++) {
    try {
      const replay = new Replay();
      const owner = await peekLocalLog(nodeFileSystem(), directory, replay);
      if (owner !== undefined) decodeDirectoryRecord(owner);
      return replay.upgrade;
    } catch (error) {
      if (errorCode(error) !== 'ENOENT' || reads === readsMax) throw error;
    }
  }
}

/** Prepares each command, which detects a newer ledger version. It applies them only while an older one is active. */
class Replay implements LogReader {
  // The server verifies the licenses when it applies them.
  readonly #ledger = createLedger({ verifyLicense: () => Promise.resolve() });
  #appliedIndex = 0;
  #hasGap = false;

  get upgrade(): UpgradeState {
    if (this.#isCurrent) return { kind: 'none' };
    if (this.#hasGap) return { kind: 'unknown' };
    return this.#ledger.license() === null ? { kind: 'none' } : { kind: 'pending', ledger: this.#ledger };
  }

  get #isCurrent(): boolean {
    return this.#ledger.summary().ledgerVersion >= ledgerVersions.current;
  }

  async onSnapshot(chunks: AsyncIterable<Uint8Array>, index: number): Promise<void> {
    await this.#ledger.restore(chunks);
    this.#appliedIndex = index;
  }

  async onEntry({ index, kind, data }: LogEntry): Promise<void> {
    if (kind === 'command') await this.#ledger.prepare(data);
    if (index <= this.#appliedIndex || this.#isCurrent) return;
    this.#hasGap ||= index > this.#appliedIndex + 1;
    if (this.#hasGap) return;
    if (kind === 'command') this.#ledger.apply(index, data);
    this.#appliedIndex = index;
  }
}

function tooNewText(version: unknown): string {
  const found =
    typeof version === 'number'
      ? `It uses ledger version ${version}, but lic ${productVersion} supports only up to ${ledgerVersions.max}.`
      : `lic ${productVersion} does not support the format of its snapshot.`;
  return `The replicated log is too new for this release. ${found} Reinstall the newer release.`;
}

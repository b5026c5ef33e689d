import { joinLicenses } from '@lic/core';
import { createLedger, decodeCommand } from '@lic/core/internal/ledger';
import { isLicError, type LogEntry, type LogStore, type StoreContents } from '@lic/interfaces';
import type { LicenseService, VerifiedLicense } from './license-service.ts';

/** The smallest size of a command that contains a license, bytes: keys and signature alone take more. */
const licenseBytesMin = 256;

/**
 * Finds the license that a server starts with: the newest in its log. Without a log it is the license in the license
 * file (guarantee M2 Active license). Throws what reading or verifying the file throws.
 */
export async function readInitialLicense(
  service: LicenseService,
  store: LogStore,
  contents: StoreContents,
): Promise<VerifiedLicense> {
  const logged = licenseInEntries(contents.entries);
  if (logged !== null) {
    try {
      return await service.verifyLogged(logged);
    } catch (error) {
      if (isLicError(error, 'IDENTITY_IN_USE')) throw error;
      // It is verified again before it is applied. If that fails, the server is fenced.
    }
  }
  try {
    const verified = await service.read();
    // A server with a log may have been replaced. Without one, a license that does not name it is the wrong file, or
    // the key is wrong.
    if (contents.entries.length === 0 && contents.snapshot === undefined) service.checkNamed(verified.license);
    return verified;
  } catch (error) {
    const restored = await licenseInSnapshot(store);
    if (restored === null) throw error;
    return service.verifyLogged(restored);
  }
}

function licenseInEntries(entries: readonly LogEntry[]): string | null {
  for (let at = entries.length - 1; at >= 0; at--) {
    const text = licenseIn(entries[at] as LogEntry);
    if (text !== null) return text;
  }
  return null;
}

/** The license in the newest snapshot, or null. Restores the whole snapshot, so this is the last resort. */
async function licenseInSnapshot(store: LogStore): Promise<string | null> {
  const snapshot = await store.readSnapshot();
  if (snapshot === undefined) return null;
  const ledger = createLedger({ verifyLicense: () => {} });
  await ledger.restore(snapshot.chunks);
  const texts = ledger.licenseTexts();
  return texts.length === 0 ? null : joinLicenses(texts);
}

function licenseIn({ kind, data }: LogEntry): string | null {
  if (kind !== 'command' || data.length < licenseBytesMin) return null;
  try {
    const command = decodeCommand(data);
    if (command.kind !== 'open' && command.kind !== 'install') return null;
    return joinLicenses([command.license, ...(command.others ?? [])]);
  } catch {
    // The command may come from a later version. The error is reported when the command is applied.
    return null;
  }
}

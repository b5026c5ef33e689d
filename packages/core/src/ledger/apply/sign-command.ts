import type { SignCommand } from '../commands/commands.ts';
import type { LedgerReply } from '../contract/replies.ts';
import { ok, rejected } from '../contract/replies.ts';
import type { LedgerState } from '../state/ledger-state.ts';

/**
 * Adds a signature to the usage record if it covers new records. The signature is not verified here, since verifying is
 * asynchronous. `checkUsage` verifies it, and an invalid signature does not damage the hash chain.
 */
export function applySign(state: LedgerState, { signed, head, key, signature }: SignCommand): LedgerReply {
  const { usage, license } = state;
  if (!license!.servers.some((server) => server.key === key))
    return rejected('UNKNOWN_SERVER', `The license in force names no server with the key ${key}.`);
  const isOfThisRecord = signed < usage.records || (signed === usage.records && head === usage.hash);
  if (!isOfThisRecord) return rejected('OTHER_RECORD', `The usage record has no record ${signed} with this hash.`);
  if (usage.records - signed >= usage.unsigned)
    return rejected('SIGNED_ALREADY', `The usage record is signed beyond record ${signed} already.`);
  state.events.push({ kind: 'signed', signed, head, key, signature });
  return ok;
}

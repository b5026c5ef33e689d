// The changes of administrators and of the policy, and the ends of personal keys, in the lost part of a log. A recovery
// repeats them, so that nobody regains access (guarantee M5 Recovery).
import type { Ledger, LedgerCommand, UsageLine } from '@lic/core';
import { adminKeyOf } from '@lic/core/internal';
import { decodeCommand, encodeCommand, parseActionFields, policyCommands } from '@lic/core/internal/ledger';
import { parsePolicy } from '@lic/core/internal/policy-text';
import type { LogEntry, Runtime } from '@lic/interfaces';
import { generateId } from '../../cluster/forming/directory-record.ts';
import { revisionOf } from '../../observe/status/policy-revision.ts';

export type AccessChange = Extract<
  LedgerCommand,
  { kind: 'admin' | 'policy' | 'policyPart' | 'userRemove' | 'userRequire' }
>;

/** The commands that have led to a record, if it changes access. */
export function accessChangesOf(record: UsageLine): readonly AccessChange[] {
  const at = Date.parse(record.at);
  return record.kind === 'policy' ? policyChanges(at, record.text) : [personChange(at, record) ?? []].flat();
}

/** Whether a command is a part of a policy other than the last. It changes nothing by itself. */
export function isEarlierPart(change: AccessChange): boolean {
  return change.kind === 'policyPart' && change.textChars === undefined;
}

function personChange(at: number, record: UsageLine): AccessChange | undefined {
  // The record lacks the key that has replaced another.
  if (record.kind === 'personalKey' && record.change !== 'added')
    return { kind: 'userRemove', at, names: [record.user] };
  if (record.kind === 'act' && record.verb === 'userRequire')
    return { kind: 'userRequire', at, on: parseActionFields(record.text)?.['isRequired'] !== false };
  if (record.kind !== 'administrator') return undefined;
  const { name, role, key, until } = record;
  if (role === undefined || key === undefined) return { kind: 'admin', at, name };
  return { kind: 'admin', at, name, right: { key, role, ...(until !== undefined && { untilMs: Date.parse(until) }) } };
}

function policyChanges(at: number, text: string): readonly AccessChange[] {
  try {
    return policyCommands(text, parsePolicy(text), revisionOf(text)).map((command) => ({ ...command, at }));
  } catch {
    // Another version has accepted this text. The preview lists the change as lost.
    return [];
  }
}

/** The changes of access among log entries, from a time on. */
export function accessChangesIn(entries: readonly LogEntry[], fromMs: number): readonly AccessChange[] {
  return entries.flatMap(({ kind, data }) => {
    try {
      const command = kind === 'command' ? decodeCommand(data) : undefined;
      if (command === undefined) return [];
      // The last part of a policy needs the earlier ones, whatever their time.
      return changesBy(command).filter((change) => change.at >= fromMs || isEarlierPart(change));
    } catch {
      // A later version has written this command.
      return [];
    }
  });
}

function changesBy(command: LedgerCommand): readonly AccessChange[] {
  switch (command.kind) {
    case 'admin':
    case 'policy':
    case 'policyPart':
    case 'userRemove':
    case 'userRequire':
      return [command];
    case 'userAdd':
      return command.replace === true
        ? [{ kind: 'userRemove', at: command.at, names: command.users.map(({ name }) => name) }]
        : [];
    default:
      return [];
  }
}

/**
 * Applies changes to a ledger that has reached `index`, and returns the commands that it has accepted. They keep the
 * ledger's time.
 */
export async function repeatAccessChanges(
  ledger: Ledger,
  changes: readonly AccessChange[],
  { index, runtime }: { readonly index: number; readonly runtime: Runtime },
): Promise<readonly AccessChange[]> {
  const { licenseTimeMs: at, licenseHash } = ledger.summary();
  if (licenseHash === null) return [];
  const accepted: AccessChange[] = [];
  const refusalOf = async (change: AccessChange): Promise<string | undefined> => {
    const command = encodeCommand({ ...change, at });
    await ledger.prepare(command);
    const { reply } = ledger.apply(index + accepted.length + 1, command);
    if (reply.kind === 'rejected') return reply.code;
    accepted.push({ ...change, at });
    return undefined;
  };
  for (const change of changes) {
    if ((await refusalOf(change)) !== 'LAST_ADMINISTRATOR' || change.kind !== 'admin') continue;
    // The successor's entry is lost, and the ledger keeps its last admin. So that one gets a secret that nobody has.
    const { publicKey: key } = await adminKeyOf(generateId(runtime));
    await refusalOf({ ...change, right: { key, role: 'admin' } });
  }
  return accepted;
}

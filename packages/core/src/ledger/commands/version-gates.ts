import { isBorrowerKind, type PolicyDocument } from '../../policy/document.ts';
import type { Price } from '../../policy/prices.ts';
import {
  acknowledgementsVersion,
  administratorsVersion,
  borrowersVersion,
  changedSettingsVersion,
  datedPricesVersion,
  directoryVersion,
  frozenWaitVersion,
  ignoreCaseVersion,
  incidentsVersion,
  leaseExtensionVersion,
  nameMatchingVersion,
  personalKeysVersion,
  policyPartsVersion,
  recoverVersion,
  signInsVersion,
  termsVersion,
  timeStepsVersion,
  unreadGroupsVersion,
} from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { type LedgerReply, rejected } from '../contract/replies.ts';
import type { InstallCommand, LedgerCommand } from './commands.ts';

/**
 * When a command is refused. All servers must reach the same state, so this follows what a server does that supports
 * only the active version:
 *
 * - `decode`: it can't read the command. The reply is `BAD_COMMAND`, and license time does not advance. A new kind of
 *   command, or a new value of a field, is refused at this stage.
 * - `apply`: it reads the command, advances license time, and replies `LEDGER_VERSION`.
 */
type Stage = 'decode' | 'apply';

/** Refuses some commands while the active ledger version is below `version`. */
interface VersionGate {
  readonly version: number;
  readonly stage: Stage;
  covers(command: LedgerCommand): boolean;
  /** The text of the refusal. It must never change: `stored-wording.ts` rewords it for display. */
  sentence(version: number, active: number): string;
}

/** The gates of the keys of a policy. */
const policyKeyGates: readonly VersionGate[] = [
  policyKey('from', datedPricesVersion, hasDatedPrice),
  policyKey('patterns', nameMatchingVersion, ({ patterns }) => patterns === true),
  policyKey('domains', nameMatchingVersion, ({ domains }) => domains !== undefined),
  policyKey('directory', directoryVersion, ({ directoryGroups }) => directoryGroups !== undefined),
  policyKey('includeBorrow', borrowersVersion, (policy) => firstBorrowerKind(policy) === 'includeBorrow'),
  policyKey('excludeBorrow', borrowersVersion, (policy) => firstBorrowerKind(policy) === 'excludeBorrow'),
  policyKey('ignoreCase', ignoreCaseVersion, ({ ignoreCase }) => ignoreCase === true),
];

/** All commands that need a ledger version. Within a stage, the first gate that refuses a command gives the reply. */
const versionGates: readonly VersionGate[] = [
  {
    version: recoverVersion,
    stage: 'apply',
    covers: ofKind('recover'),
    sentence: (version, active) => `Recovery needs ledger version ${version}: ${active} is in force.`,
  },
  {
    version: termsVersion,
    stage: 'decode',
    covers: (command) => (command.kind === 'open' || command.kind === 'install') && hasLongLicenses(command),
    sentence: () => 'The log has a license that is too long for the ledger version in force.',
  },
  {
    version: termsVersion,
    stage: 'apply',
    covers: ofKind('borrow', 'return', 'acceptBorrow'),
    sentence: (version, active) =>
      `Borrowing needs ledger version ${version}: ${active} is in force. Update all servers first.`,
  },
  {
    version: termsVersion,
    stage: 'apply',
    covers: ofKind('consume'),
    sentence: (version, active) =>
      `Consuming needs ledger version ${version}: ${active} is in force. Update all servers first.`,
  },
  {
    version: termsVersion,
    stage: 'apply',
    covers: ofKind('name'),
    sentence: (version, active) =>
      `Named users need ledger version ${version}: ${active} is in force. Update all servers first.`,
  },
  {
    version: termsVersion,
    stage: 'apply',
    covers: ofKind('sign'),
    sentence: (version, active) => `A usage record needs ledger version ${version}: ${active} is in force.`,
  },
  {
    version: termsVersion,
    stage: 'apply',
    covers: ofKind('policy'),
    sentence: (version, active) =>
      `A policy needs ledger version ${version}: ${active} is in force. Update all servers first.`,
  },
  ...policyKeyGates,
  {
    version: administratorsVersion,
    stage: 'apply',
    covers: ofKind('admin', 'act'),
    sentence: (version, active) =>
      `Administrators need ledger version ${version}: ${active} is in force. Update all servers first.`,
  },
  {
    version: leaseExtensionVersion,
    stage: 'apply',
    covers: ofKind('extendLeases'),
    sentence: (version, active) => `Extending leases needs ledger version ${version}: ${active} is in force.`,
  },
  {
    version: incidentsVersion,
    stage: 'decode',
    covers: ofKind('incident', 'yield'),
    sentence: (version) => `Incidents need ledger version ${version}.`,
  },
  {
    version: acknowledgementsVersion,
    stage: 'decode',
    covers: ofKind('notice'),
    sentence: (version) => `Acknowledgements need ledger version ${version}.`,
  },
  {
    version: directoryVersion,
    stage: 'decode',
    covers: ofKind('members'),
    sentence: (version) => `Directory groups need ledger version ${version}.`,
  },
  {
    version: unreadGroupsVersion,
    stage: 'decode',
    covers: (command) => command.kind === 'members' && command.isUnread === true,
    sentence: (version) => `Marking a directory group as unread requires ledger version ${version}.`,
  },
  {
    version: signInsVersion,
    stage: 'decode',
    covers: usesSignIns,
    sentence: (version) => `Sign-ins and the role helpdesk need ledger version ${version}.`,
  },
  {
    version: personalKeysVersion,
    stage: 'decode',
    covers: ofKind('userAdd', 'userRemove', 'userRequire'),
    sentence: (version) => `Personal keys need ledger version ${version}.`,
  },
  {
    version: frozenWaitVersion,
    stage: 'decode',
    covers: ofKind('waited'),
    sentence: (version) => `The time waited needs ledger version ${version}.`,
  },
  {
    version: timeStepsVersion,
    stage: 'decode',
    covers: ofKind('clock', 'resetTime'),
    sentence: (version) => `Steps of license time need ledger version ${version}.`,
  },
  {
    version: changedSettingsVersion,
    stage: 'decode',
    covers: ofKind('configure', 'retireSettings', 'prolongWait'),
    sentence: (version) => `Changed settings need ledger version ${version}.`,
  },
  {
    version: policyPartsVersion,
    stage: 'decode',
    covers: ofKind('policyPart'),
    sentence: (version) => `A policy in several parts requires ledger version ${version}.`,
  },
];

/** Why a command counts as malformed under the active ledger version. Undefined if it can be read. */
export function whyUndecodable(command: LedgerCommand, active: number): string | undefined {
  // The first command brings its version with it.
  return refusalAt('decode', versionGates, command, command.kind === 'open' ? command.ledgerVersion : active);
}

/** The reply to a decoded command that needs a newer ledger version. A request that gets it uses no sequence number. */
export function rejectTooEarly(command: LedgerCommand, active: number): LedgerReply | undefined {
  const sentence = refusalAt('apply', versionGates, command, active);
  return sentence === undefined ? undefined : rejected('LEDGER_VERSION', sentence);
}

/**
 * Why a policy can't be active under a ledger version. Such a policy must not be proposed, since servers of earlier
 * ledger versions would interpret it differently.
 */
export function policyVersionProblem(document: PolicyDocument, active: number): string | undefined {
  return refusalAt('apply', policyKeyGates, { kind: 'policy', at: 0, text: '', document }, active);
}

/** Whether the license texts exceed the size that the ledger versions before `termsVersion` allow. */
export function hasLongLicenses({ license, others = [] }: Pick<InstallCommand, 'license' | 'others'>): boolean {
  const othersLength = others.reduce((sum, { length }) => sum + length, 0);
  return Math.max(license.length, othersLength) > ledgerLimits.smallLicenseCharsMax;
}

function refusalAt(
  stage: Stage,
  gates: readonly VersionGate[],
  command: LedgerCommand,
  active: number,
): string | undefined {
  const gate = gates.find((one) => active < one.version && one.stage === stage && one.covers(command));
  return gate?.sentence(gate.version, active);
}

function ofKind(...kinds: readonly LedgerCommand['kind'][]): VersionGate['covers'] {
  return ({ kind }) => kinds.includes(kind);
}

function policyKey(key: string, version: number, isSet: (policy: PolicyDocument) => boolean): VersionGate {
  return {
    version,
    stage: 'apply',
    covers: (command) => command.kind === 'policy' && isSet(command.document),
    sentence: (_, active) => `"${key}" needs ledger version ${version}: ${active} is in force.`,
  };
}

/** The codec does not check prices, which the ledger only stores. */
function hasDatedPrice({ prices }: PolicyDocument): boolean {
  const features: unknown = prices?.features;
  return Array.isArray(features) && features.some((price?: Partial<Price> | null) => price?.from !== undefined);
}

function firstBorrowerKind({ rules }: PolicyDocument): string | undefined {
  return rules.find(({ kind }) => isBorrowerKind(kind))?.kind;
}

function usesSignIns(command: LedgerCommand): boolean {
  if (command.kind === 'admin') return command.right?.role === 'helpdesk';
  if (command.kind === 'act') return command.role === 'helpdesk';
  return command.kind === 'signIn' || command.kind === 'signOut';
}

import { LicError } from '@lic/interfaces';
import type { License } from '../../license/license.ts';
import type { PolicyDocument } from '../../policy/document.ts';
import type { PolicyIndex } from '../../policy/policy-index.ts';
import type { UserGroups } from '../../policy/user-groups.ts';
import { UsageChain } from '../../usage/usage-chain.ts';
import type { LedgerSettings } from '../commands/commands.ts';
import {
  acknowledgementsVersion,
  administratorsVersion,
  changedSettingsVersion,
  formerLicensesVersion,
  frozenWaitVersion,
  incidentsVersion,
  knowsVersion,
  type LedgerVersionRange,
  lastingYieldVersion,
  leaseExtensionVersion,
  personalKeysVersion,
  recoverVersion,
  signInsVersion,
  supersededVersion,
  termsVersion,
  timeStepsVersion,
} from '../contract/ledger-versions.ts';
import type { Acknowledgement, Administrator, RivalServer, SignIn } from '../contract/views.ts';
import {
  streamAcknowledgements,
  streamAdministrators,
  streamOwnActions,
  streamRoleTimes,
  streamSignIns,
} from './administrator-fields.ts';
import { DirectoryGroups } from './directory-groups.ts';
import { type EarlierSettings, streamEarlierSettings } from './earlier-settings.ts';
import { type FieldStream, streamPairs } from './field-stream.ts';
import type { IndexedPolicy } from './indexed-policy.ts';
import { type OpeningWait, streamOpeningWait } from './opening-wait.ts';
import { PersonalKeyTable } from './personal-key-table.ts';
import type { PolicyParts } from './policy-parts.ts';
import { flag, names } from './record-fields.ts';
import { streamRivals } from './rival-servers.ts';
import { TimeSteps } from './time-steps.ts';

/** The part of the ledger's state that is outside the record tables. */
export class LedgerGlobals {
  /** The range of ledger versions that this server can apply. */
  readonly known: LedgerVersionRange;
  timeMs = 0;
  /** The steps of license time, from ledger version 16 on. */
  readonly steps = new TimeSteps();
  /** The last serial number given to a record. */
  serial = 0;
  /** The active ledger version; 0 before `open`. */
  version = 0;
  /** Whether the wait after forming or a recovery is over for all features. */
  isOpen = false;
  /** That wait, while it lasts. From ledger version 15 on. */
  openingWait: OpeningWait | undefined;
  /** Another instance of the license grants (guarantee M9 One instance grants). */
  isYielding = false;
  /** The servers of the instances that it yields to. From ledger version 16 on. */
  rivals: readonly RivalServer[] = [];
  /** License time of the first entry. */
  formedAtMs = 0;
  /** License time of the newest `recover`; 0: there was none. */
  recoveredAtMs = 0;
  /** By how much the leader may extend each lease at the moment, ms. */
  leaseExtensionMs = 0;
  settings: LedgerSettings | null = null;
  /** From ledger version 16 on. */
  earlierSettings: EarlierSettings | undefined;
  license: License | null = null;
  /** Each license file, in the order of the texts. */
  licenses: readonly License[] = [];
  licenseText = '';
  /** More license files, in the order in which they were loaded. */
  otherTexts: readonly string[] = [];
  licenseHash = '';
  /** Earlier values of `licenseHash`, the oldest first. From ledger version 12 on. */
  formerLicenseHashes: readonly string[] = [];
  /** The policy's text and document; '' if there never was one. */
  policyText = '';
  policyJson = '';
  policyDocument: PolicyDocument | undefined;
  /**
   * Set only while a command with a prepared policy is applied. License time may end grants before that policy is
   * active, and its tallies have to follow.
   */
  nextPolicy: IndexedPolicy | undefined;
  /** From ledger version 16 on. */
  policyParts: PolicyParts | undefined;
  /** The index of the policy's rules. Undefined if the policy has no rules. */
  policy: PolicyIndex | undefined;
  /** The policy's groups of users. Undefined if there never was a policy. */
  userGroups: UserGroups | undefined;
  readonly directory = new DirectoryGroups();
  readonly personalKeys = new PersonalKeyTable(() => this.version);
  /** Identity keys of drained servers. */
  readonly drained = new Set<string>();
  /** Administrators by name, from ledger version 7 on. */
  readonly administrators = new Map<string, Administrator>();
  /**
   * The id of the last action that each server has carried out itself, by the server's identity key. From ledger
   * version 7 on.
   */
  readonly ownActions = new Map<string, string>();
  /**
   * For the id of each license that was ever superseded, the id of its successor; the oldest first. From ledger version
   * 9 on.
   */
  readonly supersededBy = new Map<string, string>();
  /** Acknowledged notices by their id, the oldest first. From ledger version 10 on. */
  readonly acknowledgements = new Map<string, Acknowledgement>();
  /** Sign-ins by their key, the oldest first. From ledger version 11 on. */
  readonly signIns = new Map<string, SignIn>();
  /** The license time until which each token of a sign-in is refused, the oldest first. From ledger version 11 on. */
  readonly usedTokens = new Map<string, number>();
  /** When the expiry of an administrator or sign-in was set, by the public key. From ledger version 16 on. */
  readonly roleSinceMs = new Map<string, number>();
  /** The end of the usage record, from ledger version 5 on. */
  readonly usage = new UsageChain();

  constructor(known: LedgerVersionRange) {
    this.known = known;
  }
}

/**
 * Streams the state outside the record tables, except the license's text and the policy. The hash covers it, and a
 * snapshot begins with it.
 */
export function streamGlobals(stream: FieldStream, state: LedgerGlobals): void {
  state.version = stream.uint(state.version);
  const { version, known } = state;
  if (stream.known !== undefined && version !== 0 && !knowsVersion(known, version))
    throw unknownSnapshot(`ledger version ${version}`, { version });
  state.serial = stream.uint(state.serial);
  state.timeMs = stream.uint(state.timeMs);
  state.isOpen = flag(stream, state.isOpen);
  state.formedAtMs = stream.uint(state.formedAtMs);
  const settings = stream.text(state.settings === null ? '' : JSON.stringify(state.settings));
  if (settings !== '') state.settings ??= JSON.parse(settings) as LedgerSettings;
  state.licenseHash = stream.text(state.licenseHash);
  const drained = [...state.drained].sort();
  for (let at = 0, { length } = drained, count = stream.uint(length); at < count; at++)
    state.drained.add(stream.text(drained[at] ?? ''));
  if (state.version >= recoverVersion) state.recoveredAtMs = stream.uint(state.recoveredAtMs);
  if (state.version < termsVersion) return;
  const { usage } = state;
  usage.records = stream.uint(usage.records);
  usage.hash = stream.text(usage.hash);
  usage.atMs = stream.uint(usage.atMs);
  usage.unsigned = stream.uint(usage.unsigned);
  usage.unsignedSinceMs = stream.uint(usage.unsignedSinceMs);
  if (state.version >= administratorsVersion) {
    streamAdministrators(stream, state.administrators);
    streamOwnActions(stream, state.ownActions);
  }
  if (state.version >= leaseExtensionVersion) state.leaseExtensionMs = stream.uint(state.leaseExtensionMs);
  if (state.version >= supersededVersion) streamPairs(stream, state.supersededBy, [...state.supersededBy]);
  if (state.version >= incidentsVersion) state.isYielding = flag(stream, state.isYielding);
  if (state.version >= lastingYieldVersion && state.isYielding) state.rivals = streamRivals(stream, state.rivals);
  if (state.version >= acknowledgementsVersion) streamAcknowledgements(stream, state.acknowledgements);
  if (state.version >= signInsVersion) streamSignIns(stream, state.signIns, state.usedTokens);
  if (state.version >= formerLicensesVersion) state.formerLicenseHashes = names(stream, state.formerLicenseHashes);
  if (state.version >= personalKeysVersion) state.personalKeys.isRequired = flag(stream, state.personalKeys.isRequired);
  if (state.version >= frozenWaitVersion && !state.isOpen)
    state.openingWait = streamOpeningWait(stream, state.openingWait);
  if (state.version >= timeStepsVersion) {
    state.steps.stream(stream);
    streamRoleTimes(stream, state);
  }
  if (state.version >= changedSettingsVersion)
    state.earlierSettings = streamEarlierSettings(stream, state.earlierSettings);
}

/** The error for a snapshot that a newer server has written. */
export function unknownSnapshot(what: string, details: { readonly version?: number } = {}): LicError {
  const message = `The snapshot uses ${what}, which this server does not support. Update the server.`;
  return new LicError('LEDGER_VERSION', message, { details });
}

import { isDirectoryName, isMemberName, isPolicyDocument } from '../../policy/check-document.ts';
import { type AdminRole, adminRoles } from '../contract/admin-roles.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { licenseKeyCredential } from '../contract/personal-keys.ts';
import {
  adminName,
  boolean,
  check,
  countable,
  epoch,
  hash,
  isActionFields,
  list,
  name,
  object,
  optional,
  text,
} from './field-checks.ts';

const license = text(ledgerLimits.licenseCharsMax);

const role = check<AdminRole>((value) => adminRoles.some((one) => one === value));

const user = check<string>((value) => name(value) && value !== '');
const personalKey = check<string>((value) => name(value) && value !== '' && value !== licenseKeyCredential);

export const licenses = {
  /** The signed license file's text. Verified in `prepare`, parsed in `apply`. */
  license,
  /** More license files, from ledger version 5 on. All files together form the license set. */
  others: optional(
    check<readonly string[]>((value) => list(license, ledgerLimits.otherLicensesMax)(value) && license(value.join(''))),
  ),
  /** The hash of the license, or of the set (`licenseSetHash`); checked in `prepare`. */
  licenseHash: hash,
};

/** Commands that an administrator causes. */
export const adminCommandFields = {
  /** A reload: replaces the whole set of active licenses. A license that the command leaves out is unloaded. */
  install: {
    ...licenses,
    /**
     * Allows replacing any number of servers, because their log is in a shared service and they have no votes.
     * Otherwise at most one may be replaced.
     */
    anyServers: optional(boolean),
    /**
     * Set if a recovery follows, as in a restore. Its wait then also covers the leases of the license that is replaced.
     * From ledger version 15 on.
     */
    precedesRecovery: optional(boolean),
  },

  /** Replaces the active policy, on all servers at this index. From ledger version 5 on. */
  policy: {
    /** The file's text, for display. */
    text: text(ledgerLimits.smallPolicyCharsMax),
    /** The parsed policy. The ledger uses only this. */
    document: isPolicyDocument,
  },

  /**
   * A part of a policy that is too large for one command. The last part acts like `policy`. Answered `ok`, or
   * `rejected` as `BAD_COMMAND` unless it follows the stored parts. From ledger version 16 on.
   */
  policyPart: {
    /** Identifies the policy. */
    revision: name,
    /** The number of earlier parts. A first part replaces all stored parts. */
    part: check<number>((value) => epoch(value) && value < ledgerLimits.policyPartsMax),
    /** The parts together are the file's text, followed by the parsed policy in JSON. */
    data: text(ledgerLimits.policyPartCharsMax),
    /** The length of the file's text. Only the last part has it. */
    textChars: optional(epoch),
  },

  /**
   * Changes the members of a directory group. Answered `ok`, or `rejected` as `TOO_MANY_MEMBERS`. A group is kept until
   * a policy is applied that does not name it. From ledger version 11 on.
   */
  members: {
    group: isDirectoryName,
    /** Users who join, or whose entry changes. */
    set: list(
      object({
        user: isMemberName,
        through: optional(isMemberName),
        isDisabled: optional(check<true>((is) => is === true)),
      }),
      ledgerLimits.membersPerCommandMax,
    ),
    remove: list(isMemberName, ledgerLimits.membersPerCommandMax),
    /** The list is complete after this command, so the group counts as read. */
    isLast: optional(boolean),
    /** The members are unknown, so the group counts as unread, whatever `isLast` says. From ledger version 16 on. */
    isUnread: optional(boolean),
  },

  /** An administrator, or a rule, ends grants: they become *ending*. */
  revoke: {
    grants: list(name, ledgerLimits.grantsPerCommandMax),
    /** The note for the clients, which may be empty. */
    reason: text(ledgerLimits.noteCharsMax),
    /** The reason with which the grants end. It is `revoked` if the field is absent, and before ledger version 5. */
    as: optional(check<'removed' | 'idle'>((value) => value === 'removed' || value === 'idle')),
  },

  /**
   * Assigns or frees a named user's seat. Answered `ok`, even if nothing changes, or `rejected`: `UNKNOWN_FEATURE`,
   * `VERSION_NEEDED`, `NOT_NAMED`, `SEAT_BORROWED`, `SEATS_TAKEN`, `SEAT_IN_USE`, `CHANGES_USED`. From ledger version 5
   * on.
   */
  name: {
    feature: name,
    /** Selects the pool if several versions of the feature have named users. */
    version: optional(name),
    /** The user whose seat is freed. Their grants of it become *ending*. */
    free: optional(user),
    /** The user who gets a seat: the freed one, unless another is available without counting as a change. */
    user: optional(user),
  },

  /** Drains or undrains a server. */
  drain: {
    /** The server's identity key. */
    server: name,
    on: boolean,
  },

  /** An operator accepts a jump of the agreed clock; license time still never runs back. */
  acceptTime: {},

  /**
   * An operator's `lic recover`: entries that only other servers had may be lost. Nothing is granted until `opened` is
   * committed again. Unknown sessions are answered `ENDED` with the reason `recovered`. From ledger version 2 on.
   */
  recover: {
    /** Set by a hosted server. Otherwise queued checkouts no longer depend on their personal keys. */
    isHosted: optional(boolean),
    /** The instance that the ledger yields to is gone. Before ledger version 16, every recovery ends the yielding. */
    endsYielding: optional(boolean),
  },

  /**
   * Issues personal keys to the names that have none. Of equal names, only the first counts. A repeat changes nothing.
   * Answered `ok`, or `rejected` as a whole: `KEY_IN_USE`, `TOO_MANY_USERS`. From ledger version 13 on.
   */
  userAdd: {
    /** Each name with its new public key. */
    users: list(object({ name: user, key: personalKey }), ledgerLimits.usersPerCommandMax),
    /** If absent, a name stays what it was, and a new name is a person's. */
    isJob: optional(boolean),
    /** Whether requests with the keys may name other users. If absent, a name stays what it was. From ledger version 16 on. */
    isService: optional(boolean),
    /** License time at which the keys expire; absent: never. */
    untilMs: optional(countable),
    /** Names that have a key get the new one instead. Otherwise they are skipped. */
    replace: optional(boolean),
  },

  /**
   * Removes all personal keys that the names have had: their grants become *ending*, and their queued checkouts are
   * denied. Answered `ok`, even for unknown names. From ledger version 13 on.
   */
  userRemove: { names: list(name, ledgerLimits.usersPerCommandMax) },

  /** Sets whether the license key is denied `KEY_REQUIRED`, also in the queue. From ledger version 13 on. */
  userRequire: { on: boolean },

  /**
   * Grants or revokes an administrator's role. Answered `ok`, or `rejected`: `UNKNOWN_ADMINISTRATOR`,
   * `LAST_ADMINISTRATOR`, `KEY_IN_USE`, `TOO_MANY_ADMINISTRATORS`. From ledger version 7 on.
   */
  admin: {
    name: adminName,
    /** Replaces the administrator's current role. If absent, the role is revoked. */
    right: optional(
      object({
        /** The public key that verifies the administrator's requests. */
        key: name,
        role,
        /** License time at which the role expires; absent: never. */
        untilMs: optional(countable),
      }),
    ),
  },

  /**
   * Registers the key of a person whose token a server has verified. Answered `ok`, or `rejected`: `TOKEN_USED`,
   * `KEY_IN_USE`, `TOO_MANY_SIGN_INS`. From ledger version 11 on.
   */
  signIn: {
    /** The public key that verifies the person's requests. */
    key: name,
    name: adminName,
    subject: text(ledgerLimits.subjectCharsMax),
    role,
    /** License time at which the sign-in expires. */
    untilMs: countable,
    /** Identifies the token, which is refused from now until `tokenUntilMs`. */
    token: hash,
    tokenUntilMs: countable,
  },

  /**
   * Ends the sign-in with this key, or all sign-ins with this name. Answered `ok`, or `rejected` as `NOT_SIGNED_IN`.
   * From ledger version 11 on.
   */
  signOut: { key: optional(name), name: optional(name) },

  /**
   * Acknowledges a notice, or forgets its acknowledgement. Answered `ok`, or `rejected`: `UNAUTHORIZED`,
   * `TOO_MANY_ACKNOWLEDGEMENTS`. From ledger version 10 on.
   */
  notice: {
    id: text(ledgerLimits.noticeIdCharsMax),
    /** The acknowledgement, where `by` is a key as in `act`. If absent, the stored acknowledgement is deleted. */
    acknowledged: optional(object({ cause: hash, by: name, note: text(ledgerLimits.noteCharsMax) })),
  },

  /**
   * Records an administrative action. It is committed before the action is carried out. Answered `ok`, or `rejected` as
   * `UNAUTHORIZED`. From ledger version 7 on.
   */
  act: {
    /** The public key of the administrator, or the identity key of the server whose `admin.token` was used. */
    by: name,
    verb: name,
    /** The role that the action requires. */
    role,
    /** A human-readable summary of the request. */
    about: text(ledgerLimits.noteCharsMax),
    /** The request as data. Recorded from ledger version 12 on. */
    fields: optional(isActionFields),
    /**
     * Deduplicates an action that a server carries out itself, since its record may be proposed several times. Each
     * server proposes such actions one at a time.
     */
    own: optional(object({ server: name, id: name })),
    /**
     * The time at which the action was carried out without a quorum, UTC milliseconds. Such an action can't be refused.
     * Absent: the action has not been carried out yet.
     */
    doneMs: optional(countable),
  },
};

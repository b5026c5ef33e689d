import type { AdminRequest } from '@lic/protocol';

type Verb = AdminRequest['verb'];

/** The admin verbs that a customer's administrators may use, each with the role that it needs. No other is served. */
export const customerVerbs: readonly Verb[] = [
  // Seats and their holders.
  'pools',
  'grants',
  'queue',
  'denials',
  'users',
  'groups',
  'rules',
  'explain',
  'revoke',
  'remove',
  'return',
  'names',
  'name',
  // Personal keys.
  'userKeys',
  'userAdd',
  'userRemove',
  'userRequire',
  // The policy.
  'policyCheck',
  'policyApply',
  'policyShow',
  'policyExplain',
  'policySeats',
  // Administrators and notices.
  'me',
  'admins',
  'adminAdd',
  'adminRemove',
  'acknowledge',
  'acts',
  // What was bought, and how it is used.
  'licenses',
  'usage',
  'usageSign',
  'history',
  'userHistory',
  'usageSummary',
  'usageTable',
  'usageEstimate',
  'usageCurve',
  'statement',
];

/** The other verbs, by the reason that their refusal gives. A test fails for a verb that is in neither list. */
export const withheldVerbs: Readonly<Record<string, readonly Verb[]>> = {
  'the vendor manages the license': ['reload', 'licenseAdd', 'licenseRemove', 'licenseFiles'],
  'the vendor manages the clock': ['time', 'timeAccept', 'timeReset'],
  'the vendor backs up and recovers the data': [
    'backup',
    'repair',
    'rejoin',
    'recover',
    'recoveryPreview',
    'rollbackAccept',
    'otherGone',
  ],
  'the vendor manages the servers': ['drain', 'undrain', 'transfer', 'form', 'site'],
  'the server does not connect to directories, identity providers or alert receivers': [
    'directoryShow',
    'directorySync',
    'directoryConfirm',
    'alertsTest',
    'signInStart',
    'signInFinish',
    'signOut',
    'adminSignOut',
  ],
};

/** The verbs of a backup. While a customer moves out, they are served instead of all others. */
export const backupVerbs: readonly Verb[] = ['backup', 'usage'];

/** Why a customer may not use a verb; undefined if it may. */
export function whyWithheld(verb: Verb): string | undefined {
  if (customerVerbs.includes(verb)) return undefined;
  const reason = Object.entries(withheldVerbs).find(([, verbs]) => verbs.includes(verb))?.[0];
  return `"${verb}" is not available for hosted seats${reason === undefined ? '' : `: ${reason}`}.`;
}

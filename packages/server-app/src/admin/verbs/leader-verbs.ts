import type { ControlRequest } from '@lic/protocol';
import { acknowledge } from './acknowledge-verb.ts';
import { adminAdd, adminRemove, adminSignOut, admins, signOut } from './administrator-verbs.ts';
import { alertsTest } from './alerts-test-verb.ts';
import * as backupVerbs from './backup-verbs.ts';
import * as directoryVerbs from './directory-verbs.ts';
import * as explainVerbs from './explain-verbs.ts';
import * as grantVerbs from './grant-verbs.ts';
import * as licenseVerbs from './license-verbs.ts';
import * as namedSeatVerbs from './named-seat-verbs.ts';
import * as policyVerbs from './policy-verbs.ts';
import * as serverVerbs from './server-verbs.ts';
import * as timeVerbs from './time-verbs.ts';
import type { Verb } from './verbs.ts';

/** The handler of each admin request at the leader. The functions have the names of the verbs. */
export const leaderVerbs: { readonly [Name in ControlRequest['verb']]: Verb<Name> } = {
  ...{ adminAdd, adminRemove, adminSignOut, admins, signOut },
  ...backupVerbs,
  ...directoryVerbs,
  ...explainVerbs,
  ...grantVerbs,
  ...licenseVerbs,
  ...namedSeatVerbs,
  ...policyVerbs,
  ...serverVerbs,
  ...timeVerbs,
  userKeys: (context, request, by) => context.userVerbs.userKeys(context, request, by),
  userAdd: (context, request, by) => context.userVerbs.userAdd(context, request, by),
  userRemove: (context, request, by) => context.userVerbs.userRemove(context, request, by),
  userRequire: (context, request, by) => context.userVerbs.userRequire(context, request, by),
  acknowledge,
  alertsTest,
};

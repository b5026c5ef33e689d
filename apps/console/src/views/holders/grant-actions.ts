import type { GrantPage } from '@lic/protocol/internal/api';
import { hasRole } from '../../page/connection.ts';
import { type Action, sending } from '../../parts/confirmation.tsx';

export type Grant = GrantPage['rows'][number];

const reasonInput = { label: 'Reason, shown to the user (optional)', isOptional: true };

/** The actions that the user has for a grant in its state. */
export function actionsOn(grant: Grant): readonly Action[] {
  if (grant.state === 'borrowed') return hasRole('operator') ? [giveBack(grant)] : [];
  return grant.state === 'active' ? [revoke(grant), remove(grant)] : [];
}

const revoke = ({ id, feature, user }: Grant): Action => ({
  buttonText: 'Revoke',
  hint: 'Revoke only this checkout',
  title: `Revoke ${feature} from ${user}`,
  isHarmful: true,
  input: reasonInput,
  ...sending((reason) => ({ verb: 'revoke', grants: [id], reason: reason || 'revoked by an administrator' })),
});

const remove = ({ user, host }: Grant): Action => ({
  buttonText: 'Remove',
  icon: 'remove',
  hint: 'Revoke all checkouts by this user on this host',
  title: `Remove ${user} on ${host}`,
  effect:
    'Use this if an application has crashed or hung. Borrows, lingering seats and queued checkouts are not affected.',
  isHarmful: true,
  input: reasonInput,
  ...sending((reason) => ({ verb: 'remove', holder: { user, host }, reason: reason || 'removed by an administrator' })),
});

const giveBack = ({ id, feature, user }: Grant): Action => ({
  buttonText: 'Return',
  title: `Return ${feature} for ${user}`,
  effect: 'Use this for a lost machine.',
  isHarmful: true,
  ...sending(() => ({ verb: 'return', borrow: id })),
});

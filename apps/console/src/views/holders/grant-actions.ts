import type { GrantPage } from '@lic/http-api';
import { plain } from '@lic/interfaces';
import { hasRole } from '../../page/connection.ts';
import { type Action, send } from '../../parts/confirmation.tsx';
import { countText } from '../../text/numbers.ts';

export type Grant = GrantPage['rows'][number];

const reasonLabel = 'Reason, shown to the user';

/** The actions that the user has for a grant in its state. */
export function actionsOn(grant: Grant): readonly Action[] {
  if (grant.state === 'borrowed') return hasRole('operator') ? [giveBack(grant)] : [];
  return grant.state === 'active' ? [revoke(grant), remove(grant)] : [];
}

const revoke = ({ id, feature, count, user, host }: Grant): Action => ({
  buttonText: 'Revoke',
  hint: 'Revoke only this checkout',
  title: `Revoke ${feature} from ${user}`,
  effect: plain(
    `The application that ${user} is running on ${host} will be told to stop using ${feature}. ${countText(count, 'seat')} will be freed when it stops, or shortly after its lease expires.`,
  ),
  isHarmful: true,
  input: { label: reasonLabel, initial: 'Revoked by an administrator' },
  run: (reason) => send({ verb: 'revoke', grants: [id], reason }),
});

const remove = ({ user, host }: Grant): Action => ({
  buttonText: 'Remove',
  icon: 'remove',
  hint: 'Revoke all checkouts by this user on this host',
  title: `Remove ${user} on ${host}`,
  effect: plain(
    `Use this if an application has crashed or hung. All checkouts by ${user} on ${host} will be revoked, for every feature. The seats stay in use until the application stops or its lease expires. The list shows the time remaining.`,
  ),
  isHarmful: true,
  input: { label: reasonLabel, initial: 'Removed by an administrator' },
  run: (reason) => send({ verb: 'remove', holder: { user, host }, reason }),
});

const giveBack = ({ id, feature, count, user, host }: Grant): Action => ({
  buttonText: 'Return',
  title: `Return ${feature} for ${user}`,
  effect: plain(
    `${countText(count, 'seat')} will be freed immediately. The application on ${host} can't be notified and may keep working until the borrow expires. Use this for a lost machine.`,
  ),
  isHarmful: true,
  run: () => send({ verb: 'return', borrow: id }),
});

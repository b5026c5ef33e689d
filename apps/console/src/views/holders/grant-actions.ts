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
  hint: 'End this one grant',
  title: `Revoke ${feature} from ${user}`,
  effect: plain(
    `The product of ${user} on ${host} is told to stop using ${feature}. ${countText(count, 'seat becomes', 'seats become')} free once it has stopped, or soon after its lease expires.`,
  ),
  isHarmful: true,
  input: { label: reasonLabel, initial: 'Revoked by an administrator' },
  run: (reason) => send({ verb: 'revoke', grants: [id], reason }),
});

const remove = ({ user, host }: Grant): Action => ({
  buttonText: 'Remove',
  icon: 'remove',
  hint: 'Remove the holder: end all grants of this user on this host',
  title: `Remove ${user} on ${host}`,
  effect: plain(
    `Use this for a holder that has crashed or hangs. All grants of ${user} on ${host} end, for every feature. Their seats stay taken until the product stops or its lease has run out, and the list shows how long that can take.`,
  ),
  isHarmful: true,
  input: { label: reasonLabel, initial: 'Removed by an administrator' },
  run: (reason) => send({ verb: 'remove', holder: { user, host }, reason }),
});

const giveBack = ({ id, feature, count, user, host }: Grant): Action => ({
  buttonText: 'Return',
  title: `Return ${feature} for ${user}`,
  effect: plain(
    `${countText(count, 'seat becomes', 'seats become')} free at once. The product on ${host} can't be notified, and may keep working until the borrow expires. Use this for a lost machine.`,
  ),
  isHarmful: true,
  run: () => send({ verb: 'return', borrow: id }),
});

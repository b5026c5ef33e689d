import type { GrantPage } from '@lic/http-api';
import { plain } from '@lic/interfaces';
import { type Action, send } from '../../parts/confirmation.tsx';
import { countText } from '../../text/numbers.ts';

export type Grant = GrantPage['rows'][number];

const reasonLabel = 'Reason, which the user is told';

/** The actions that an operator has for a grant in its state. */
export function actionsOn(grant: Grant): readonly Action[] {
  if (grant.state === 'borrowed') return [giveBack(grant)];
  return grant.state === 'active' ? [revoke(grant), remove(grant)] : [];
}

const revoke = ({ id, feature, count, user, host }: Grant): Action => ({
  verb: 'Revoke',
  title: `Revoke ${feature} from ${user}`,
  effect: plain(
    `The product of ${user} on ${host} is told to stop using ${feature}. ${countText(count, 'seat comes', 'seats come')} free once it has stopped, at the latest soon after its lease has ended.`,
  ),
  isHarmful: true,
  input: { label: reasonLabel, initial: 'Revoked by an administrator' },
  run: (reason) => send({ verb: 'revoke', grants: [id], reason }),
});

const remove = ({ user, host }: Grant): Action => ({
  verb: 'Remove',
  title: `Remove ${user} on ${host}`,
  effect: plain(
    `This is for a holder that has crashed or hangs. All grants of ${user} on ${host} end, of every feature. Their seats come free at the latest soon after their leases have ended.`,
  ),
  isHarmful: true,
  input: { label: reasonLabel, initial: 'Removed by an administrator' },
  run: (reason) => send({ verb: 'remove', holder: { user, host }, reason }),
});

const giveBack = ({ id, feature, count, user, host }: Grant): Action => ({
  verb: 'Return',
  title: `Return ${feature} for ${user}`,
  effect: plain(
    `${countText(count, 'seat comes', 'seats come')} free at once. The product on ${host} can't be told, and may go on until the borrow ends. This is for a machine that is lost.`,
  ),
  isHarmful: true,
  run: () => send({ verb: 'return', borrow: id }),
});

import { plain } from '@lic/interfaces/internal';
import { connection, hasRole } from '../../page/connection.ts';
import { type Action, send } from '../../parts/confirmation.tsx';
import { licenseTimeMs } from '../seats/pool-table.tsx';
import { type Grant, poolOf, removalText, returnText, revocationText } from './grant-effects.ts';

const reasonInput = { label: 'Reason, shown to the user (optional)', isOptional: true };

/** The actions that the user has for a grant in its state. */
export function actionsOn(grant: Grant): readonly Action[] {
  if (grant.state === 'borrowed') return hasRole('operator') ? [giveBack(grant)] : [];
  return grant.state === 'active' ? [revoke(grant), remove(grant)] : [];
}

/** It searches all pools, so the effects that need it are getters, which only an open dialog reads. */
const currentPoolOf = (grant: Grant) => poolOf(grant, connection.status.peek()?.pools ?? []);

const revoke = (grant: Grant): Action => ({
  buttonText: 'Revoke',
  hint: 'Revoke only this checkout',
  title: `Revoke ${grant.feature} from ${grant.user}`,
  get effect() {
    return plain(revocationText(grant, currentPoolOf(grant)));
  },
  isHarmful: true,
  input: reasonInput,
  run: (reason) => send({ verb: 'revoke', grants: [grant.id], reason: reason || 'revoked by an administrator' }),
});

const remove = (grant: Grant): Action => ({
  buttonText: 'Remove',
  icon: 'remove',
  hint: 'Revoke all checkouts by this user on this host',
  title: `Remove ${grant.user} on ${grant.host}`,
  effect: plain(removalText(grant)),
  isHarmful: true,
  input: reasonInput,
  run(reason) {
    const { user, host } = grant;
    return send({ verb: 'remove', holder: { user, host }, reason: reason || 'removed by an administrator' });
  },
});

const giveBack = (grant: Grant): Action => ({
  buttonText: 'Return',
  title: `Return ${grant.feature} for ${grant.user}`,
  get effect() {
    return plain(returnText(grant, currentPoolOf(grant), licenseTimeMs()));
  },
  isHarmful: true,
  run: () => send({ verb: 'return', borrow: grant.id }),
});

// The ledger stores denials with all names, to answer repeats, and all releases store the same text. So names are
// masked in the stored denial when it is sent.
import type { Denial, HolderView } from '@lic/core';
import {
  withMaskedHoldersAdvice,
  withMaskedLimitSubject,
  withMaskedRuleSubject,
} from '../../cluster/replica/stored-wording.ts';
import { masked } from './masked.ts';

/** The names that a client has claimed. Nothing proves them, so they reveal no other name. */
export type Claimed = Pick<HolderView, 'user' | 'host' | 'via'>;

/** See `Ledger.userKey`. */
export type UserKey = (user: string) => string;

/**
 * Masks every name in a denial that the client has not claimed itself. Counts, times, and the line and kind of a rule
 * stay.
 *
 * @param userKey Gives the spelling that a rule has for a user.
 */
export function maskedDenial(denial: Denial, claimed: Claimed | undefined, userKey: UserKey = (user) => user): Denial {
  return maskHolders(maskRule(denial, claimed, userKey), claimed);
}

function maskRule(denial: Denial, claimed: Claimed | undefined, userKey: UserKey): Denial {
  const { rule, message } = denial;
  if (rule?.source !== 'policy') return denial;
  const users = [claimed?.user, claimed?.via].flatMap((user) => (user === undefined ? [] : [user, userKey(user)]));
  const isClaimed = (name: string, by: string | undefined): boolean =>
    (by === 'host' && name === claimed?.host) || (by === 'user' && users.includes(name));
  const shown = (name: string, by: string | undefined): string =>
    name === '*' || isClaimed(name, by) ? name : masked.user;
  const text = withMaskedRuleSubject(rule.text, shown);
  return {
    ...denial,
    message: withMaskedLimitSubject(
      message.replace(`(${rule.text})`, () => `(${text})`),
      shown,
    ),
    rule: { ...rule, text },
  };
}

/** A user sees their own seats, but not the other hosts that hold them: anybody can claim to be that user. */
function maskHolders(denial: Denial, claimed: Claimed | undefined): Denial {
  const { holders, message } = denial;
  if (holders === undefined) return denial;
  const isOwn = ({ user }: Claimed): boolean => user === claimed?.user;
  return {
    ...denial,
    message: holders.every(isOwn) ? message : withMaskedHoldersAdvice(message),
    holders: holders.map((holder) => {
      if (!isOwn(holder)) return { ...holder, ...masked };
      return holder.host === claimed?.host ? holder : { ...holder, host: masked.host };
    }),
  };
}

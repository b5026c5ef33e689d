// The ledger stores denials with all names, to answer repeats, and all releases store the same text. So names are
// masked in the stored denial when it is sent.
import type { Denial, SessionView } from '@lic/core';
import { masked } from './masked.ts';

/** The names that a client has claimed. Nothing proves them, so they reveal no other name. */
export type Claimed = Pick<SessionView, 'user' | 'host'>;

/** The ledger's advice in a denial, and its replacement if the holders are masked. */
const advice = {
  shown: 'or ask one of the holders to check in.',
  masked: 'or ask the administrator, who can see the holders.',
} as const;

/**
 * The subject in the text of a rule: `compare: exclude group interns`, or with a count, `compare: max user ann 2`.
 * Settings have no subject.
 */
const subjectOfRule = /(?<=^\S+ (?:max|reserve) (\w+) ).*(?= \d+$)|(?<=^\S+ (?:include|exclude)\w* (\w+) ).*/s;
/** The subject in the message of `MAX_REACHED`. For a rule about `*` it differs from the subject in the rule's text. */
const subjectOfLimit = /(?<=^Line \d+ of the policy lets (\w+) ).*(?= have \d+ seats of ")/s;

/**
 * Masks every name in a denial that the client has not claimed itself. Counts, times, and the line and kind of a rule
 * stay.
 */
export function maskedDenial(denial: Denial, claimed: Claimed | undefined): Denial {
  return maskHolders(maskRule(denial, claimed), claimed);
}

function maskRule(denial: Denial, claimed: Claimed | undefined): Denial {
  const { rule, message } = denial;
  if (rule?.source !== 'policy') return denial;
  const shown = (name: string, by: string | undefined): string =>
    name === '*' || ((by === 'user' || by === 'host') && name === claimed?.[by]) ? name : masked.user;
  const text = rule.text.replace(subjectOfRule, (name, counted?: string, listed?: string) =>
    shown(name, counted ?? listed),
  );
  return {
    ...denial,
    message: message.replace(`(${rule.text})`, () => `(${text})`).replace(subjectOfLimit, shown),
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
    message: holders.every(isOwn) ? message : message.replace(advice.shown, advice.masked),
    holders: holders.map((holder) => {
      if (!isOwn(holder)) return { ...holder, ...masked };
      return holder.host === claimed?.host ? holder : { ...holder, host: masked.host };
    }),
  };
}

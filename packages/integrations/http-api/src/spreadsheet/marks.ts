// The English and German words with which other systems mark a key or a person as no longer entitled.

/** `expired` is apart from all other marks, because a row's own date may say the same. */
type Mark = 'ended' | 'expired';

const anyOf = (words: string): string => `(?:${words.trim().split(/\s+/).join('|')})`;

const expired = anyOf('expired lapsed abgelaufen');
const ended = anyOf(`
  ${expired} revoked refund(?:ed|s)? charged?.?back disputed fraud(?:ulent)? cancell?ed void(?:ed)? reversed returned
  disabled deactivated inactive invalid suspended banned blocked blacklisted deleted removed archived
  terminated deprovisioned offboarded retired resigned departed leaver
  widerrufen (?:zur|r)ue?ckerstattet erstattet (?:rue?ck)?erstattung rue?ckbuchung storn(?:o|iert) gekue?ndigt
  gesperrt deaktiviert inaktiv ungue?ltig geloe?scht archiviert ausgeschieden ausgetreten entlassen beendet`);
const live = anyOf('enabled? active valid employed aktiv aktiviert gue?ltig');
const negation = anyOf('not no non never nicht keine?');
const subject = anyOf('is ist account user employee licen[cs]e key subscription konto benutzer lizenz');

/** These words have other meanings outside a column of states. */
const endedState = anyOf('left former ended closed locked unpaid failed trash(?:ed)? ehemalig unbezahlt');
/** The headings of the day on which something has ended. */
const endingEvent = anyOf(`revocation cancell?ation termination deactivation suspension leaving exit
  (?:austritt|kue?ndigung|widerruf|storno|sperr)s?(?:datum)?`);
/** These end without ending a license or a job, as in `PasswordExpired`. */
const otherSubject = anyOf(
  'passwor[dt] kennwort mfa 2fa 2sv factor newsletter marketing mailbox renew(?:al)? trial period policy',
);

const unrelatedHeading = new RegExp(`\\b${otherSubject}\\b`);
const liveHeading = new RegExp(`^(?:${subject} ?)*(?:${live}|${negation} ${ended})$`);
const endedHeading = new RegExp(
  `\\b${subject}?(?:${ended}|${endingEvent}|${negation} ${live})\\b|^block(?: credential)?$`,
);
const stateHeading = /status|\bstate\b|zustand/;
const endedCell = new RegExp(
  `^(?:(?:fully|partially|${subject}) )?(?:${ended}|${negation} ${live})(?: (?:(?:on|am) )?[\\d ]+)?$`,
);
const endedInState = new RegExp(`(?<!\\b${negation} )\\b(?:${ended}|${endedState})\\b|\\b${negation} ${live}\\b`);
const saysExpired = new RegExp(`\\b${expired}\\b`);
const saysNo = /^(?:false|f|no|n|off|0(?: 0+)?|falsch|nein)$/;
const saysNothing = new RegExp(`^(?:|null|nil|none|n ?a|ok|allowed|${live}|${negation}(?: .*)?)$`);
/** An amount of zero, or a date that stands for "never". */
const zero = /^(?:[a-z]{3} )?[0 ]+(?: [a-z]{3})?$|^(?:9999 12 31|(?:31 12|12 31) 9999|1970 01 01|0001 01 01)/;

/** The flag ACCOUNTDISABLE in Active Directory's `userAccountControl`. */
const accountDisabled = 2;

/** Makes `is revoked` of `isRevoked?`, and `gekundigt` of `Gekündigt`. */
function wordsOf(text: string): string {
  return text
    .normalize('NFKD')
    .replaceAll(/\p{M}/gu, '')
    .replaceAll(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .replaceAll(/[^\p{L}\d✓✔]+/gu, ' ')
    .trim();
}

/** Returns the function that reads the marks in the cells below a heading. */
export function markReader(heading: string): (cell: string) => Mark | undefined {
  const title = wordsOf(heading);
  const isMark = ruleOf(title);
  return (cell) => {
    const words = wordsOf(cell);
    if (!isMark(words)) return undefined;
    return saysExpired.test(`${title} ${words}`) ? 'expired' : 'ended';
  };
}

function ruleOf(title: string): (words: string) => boolean {
  if (unrelatedHeading.test(title)) return () => false;
  if (title.replaceAll(' ', '') === 'useraccountcontrol') return (flags) => (Number(flags) & accountDisabled) !== 0;
  const isEndedState = (words: string): boolean => saysNo.test(words) || endedInState.test(words);
  if (liveHeading.test(title)) return isEndedState;
  if (endedHeading.test(title)) return (words) => ![saysNo, saysNothing, zero].some((form) => form.test(words));
  return stateHeading.test(title) ? isEndedState : (words) => endedCell.test(words);
}

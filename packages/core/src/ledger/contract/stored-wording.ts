// The sentences of the ledger's denials, refusals and incidents are the same in all releases, because the state hash or the
// usage record covers many of them. This is the one file of the package that matches our own wording.
import { LicError } from '@lic/interfaces';
import { plural, pluralForm } from '@lic/runtime/internal/text';

/** A pattern of stored text, and what is shown for it. A function gets the pattern's groups, '' for an absent one. */
type Phrase = readonly [stored: RegExp, shown: string | ((...groups: string[]) => string)];

const seats = (count: string, noun = 'seat'): string => plural(Number(count), noun);
const are = (count: string): string => pluralForm(Number(count), 'is', 'are');
const duration = (text: string): string => text.replace(/^1 days$/, '1 day');

const queuedAhead = 'Other checkouts are already queued for';

/** The first sentence of a denial or an incident, which states the facts. */
const facts: readonly Phrase[] = [
  [
    /^(\d+) of (\d+) \(and (\d+) of overdraft\) (seat|unit)s of ("\S+") are (in use|used)\./,
    (used, count, overdraft, noun, feature, state) =>
      `${seats(used, noun)} of ${feature} ${are(used)} ${state} (licensed: ${count}, overdraft: ${overdraft}).`,
  ],
  [/^Others wait for ("\S+") already\./, `${queuedAhead} $1.`],
  [/^(\d+) checkouts wait for /, '$1 checkouts are queued for '],
  [/^("\S+"): No seat /, 'No seat of $1 '],
  [
    /^(?:The|A) seat of ("\S+" \S+) is (.*)'s once (?:the user|who had it) before has stopped\./s,
    'A seat of $1 becomes available to $2 when its previous user stops using it.',
  ],
  [
    /^(.*) has the seat of ("\S+" \S+) in use (\d+) times, as often as one user may\./s,
    (user, pool, count) => `${user} already has ${seats(count, 'checkout')} of ${pool}, the limit per user.`,
  ],
  [/^Each of the 1 seats of ("\S+" \S+) has a user\./, 'The only seat of $1 is assigned.'],
  [/^Each of the (\d+) seats of ("\S+" \S+) has a user\./, 'All $1 seats of $2 are assigned.'],
  [
    /^(A seat of "\S+" \S+ is free), but (\d+ of \d+) changes of this (\w+) are used(?:: it can go to another user from (\S+) on)?\./,
    (seat, used, period, from) =>
      `${seat}, but no reassignments are left this ${period} (${used} used).${from && ` It can be reassigned from ${from}.`}`,
  ],
  [/^(Line \d+ of the policy \(.*\)) keeps (?:free seats|seats for others)\./s, '$1 reserves seats.'],
  [
    /^(Line \d+ of the policy) lets (.*) have (\d+) seats of ("\S+"), and (\d+) are held or waited for\./s,
    (line, whom, limit, feature, used) =>
      `${line} limits ${whom} to ${seats(limit)} of ${feature} (in use or queued: ${used}).`,
  ],
  [
    /^("\S+") has a list of who is let in, from (line \d+) of the policy on, and this checkout is not on it\./,
    'This client is not on the include list of $1, which starts at $2 of the policy.',
  ],
  [
    /^The "includeBorrow" list of ("\S+"), from (line \d+) of the policy on, does not name this borrower\./,
    'This client is not on the "includeBorrow" list of $1, which starts at $2 of the policy.',
  ],
  [
    /^(At least )?(\d+) (seat|unit)s of ("\S+") were asked for, (\d+) are licensed\./,
    (atLeast, asked, noun, feature, count) =>
      `Requested ${atLeast.toLowerCase()}${seats(asked, noun)} of ${feature}, but the license allows ${count}.`,
  ],
  [/^Several features of this checkout use /, 'Several features in this checkout draw on '],
  [/^("\S+") has too few seats from now on\./, '$1 no longer has enough seats.'],
  [/^("\S+") is not licensed any more\./, '$1 is no longer licensed.'],
  [/^("\S+" is licensed for releases before \S+), not for the release of /, '$1, but this release is dated '],
  [
    /^("\S+" is licensed for releases before \S+), not for a release whose date was not named/,
    '$1, but the request has no release date',
  ],
  [/^("\S+") begins at /, '$1 is licensed from '],
  [/^("\S+") ended at /, '$1 expired at '],
  [/^Two servers disagree about who holds what\./, 'Two servers disagree about which seats are in use.'],
  [/^Two servers disagree about what was used\./, 'Two servers disagree about how many units were used.'],
  [/^These servers grant nothing new\./, 'These servers are not granting new checkouts.'],
  [/^The limit of one client is (\d+) checkouts\./, 'The limit is $1 checkouts per client.'],
  [/^The limit of one key is (\d+) bookings\./, 'The limit is $1 bookings per booking key.'],
  [/^A count is a whole number /, 'The count must be an integer '],
  [
    /^The fewest seats that will do are a whole number from 1 to the count of (\d+)/,
    'The minimum count must be an integer from 1 to the count ($1)',
  ],
  [/^A wait is from /, 'The wait must be from '],
  [/^A version is numbers between dots, for example /, 'The version must be numbers separated by dots, such as '],
  [
    /^A release is a date or an instant in UTC, for example /,
    'The release date must be a date or a UTC time, such as ',
  ],
  [
    /^(".*") is named twice: ask for more seats of it at once\./s,
    '$1 is listed twice. List it once, with a higher count.',
  ],
  [
    /^Several features at once wait in no queue: check out without a wait\./,
    "A checkout of several features can't wait in the queue.",
  ],
  [/^A borrow ends later than now\./, 'A borrow must expire in the future.'],
  [/^("\S+") may not be borrowed\./, "$1 can't be borrowed."],
  [
    /^The license lets ("\S+") be borrowed for (\d+ \w+) at most\./,
    (feature, longest) => `The license limits borrows of ${feature} to ${duration(longest)}.`,
  ],
  [
    /^By line (\d+ of the policy \(.*\)) a borrow lasts (\d+ \w+) at most\./s,
    (line, longest) => `Line ${line} limits borrows to ${duration(longest)}.`,
  ],
  [
    /^(\d+) of (\d+) seats that (.+) lets be borrowed are\./s,
    (borrowed, limit, source) => `${seats(borrowed)} ${are(borrowed)} borrowed, and ${source} allows ${limit}.`,
  ],
  [
    /^(\d+) seats are free, and (.+) wants (\d+) left\./s,
    (free, line, kept) => `${seats(free)} ${are(free)} free, and ${line} requires ${kept} to remain free.`,
  ],
  [/^(\d+) were made lately\./, 'There were $1 consumptions in the last few minutes.'],
  [/^The license key takes no seats\./, "The license key can't be used to check out seats."],
  [/^License (.*?) is in force, although /s, 'License $1 is active, although '],
];

const ownCheckout = 'Your own checkout is in the way: ';
const own = (stored: string, shown: string): Phrase => [new RegExp(ownCheckout + stored), shown];

/** Later sentences. */
const details: readonly Phrase[] = [
  // This is left of the explanation if masking has replaced its advice.
  [/ Too few seats are free for this checkout\./, ' Not enough seats are available.'],
  [/ The counter begins anew at /, ' The counter resets at '],
  [
    / Even with every seat free, this checkout could get (\d+) seats of ("\S+"), and it needs /,
    (count, feature) =>
      ` Even if no seats were in use, this checkout could get ${seats(count)} of ${feature}, but it needs `,
  ],
  own(
    'the license does not share its seat by user and host',
    'You have a seat checked out, but the license does not share seats by user and host',
  ),
  own('it is on another host', 'Your existing checkout is on another host'),
  own(
    "this borrow can't share its seat, because of its version, display or sharing key",
    "This borrow can't share the seat of your existing checkout, because the version, display or sharing key differs",
  ),
  own(
    'its seat has as many sharers as the license allows',
    'The seat of your existing checkout has reached its sharing limit',
  ),
  own('its seat is already borrowed', 'The seat of your existing checkout is already borrowed'),
  own('it is ending', 'Your existing checkout is ending'),
  own('more seats are in use', 'You have a seat checked out, but more seats are in use'),
  [/ Check it in, and borrow when /, ' Check in your seat, then borrow when '],
];

/** Replies of the kinds `refused` and `rejected`. A group that can hold a user's text is copied as it is. */
const refusals: readonly Phrase[] = [
  // Sessions and their requests.
  [/^(The first request of the session was denied, so there is no session\.) Begin a new one\./, '$1 Start a new one.'],
  [/^The queue place has ended /, 'The queue entry has ended '],
  [
    /^A newer connection of this session exists: only that one is served\./,
    'A newer connection of this session has replaced this one.',
  ],
  [/^The secret of the session is wrong\./, 'The session secret is incorrect.'],
  [/^The session exists and has another secret\./, 'A session with this id already exists, with a different secret.'],
  [
    /^Sequence number (\d+) skips one: the session's next is (\d+)\./,
    'Sequence number $1 is out of order (expected: $2).',
  ],
  [/^"awaited" must not be above /, '"awaited" must not be greater than '],
  [/^The first request of a session needs /, 'The first request of a session must include '],
  [
    /^A cancel names an earlier checkout of its session\./,
    'A cancel must refer to an earlier checkout of its session.',
  ],
  [
    /^Sequence number (\d+) is not awaited any more: its result was dropped\./,
    'The result of sequence number $1 was discarded, because the client was no longer waiting for it.',
  ],
  [/^(The result of sequence number \d+) is not remembered any more\./, '$1 is no longer stored.'],
  [/^The session has ended meanwhile\./, 'The session has already ended.'],
  [
    /^The session is bound to another connection meanwhile: nothing ends\./,
    'The session has moved to another connection, so no grants were ended.',
  ],
  [
    /^The session is bound to another connection meanwhile: choose again\./,
    'The session has moved to another connection, so its queue entry was not served.',
  ],
  [/^The queue place (\S+) has ended meanwhile\./, 'Queue entry $1 has already ended.'],
  [/^Checkouts are not open: the place is kept\./, 'Checkouts are not open. The checkout remains queued.'],
  [
    /^The seats are taken meanwhile: the place is kept\./,
    'The seats are no longer available. The checkout remains queued.',
  ],

  // Borrows and consumptions.
  [
    /^The borrow under this id was given back: draw a new one\./,
    'The borrow with this id was already returned. Generate a new id.',
  ],
  [
    /^Another user, or one on another host, has borrowed under this id: draw a new one\./,
    'This borrow id is already in use by another user or host. Generate a new id.',
  ],
  [
    /^The units under this id were given back: draw a new one\./,
    'The units consumed with this id were returned. Generate a new id.',
  ],
  [/^("\S+" \S+) is not licensed any more\./, '$1 is no longer licensed.'],
  [/^The license allows no early return of /, 'The license does not allow early returns of '],
  [
    /^The license allows the early return of (\d+ seats? of "\S+") each (\w+): (\d+) left, (\d+) needed\./,
    'The license limits early returns to $1 per $2 (remaining: $3, needed: $4).',
  ],

  // Licenses and ledger versions. Released commands look for the advice "Update all servers first."
  [
    /^The license in force is by (.*), this one by (.*)\.$/s,
    'This license is from a different vendor (active license: $1, this license: $2).',
  ],
  [/^(The license changes more than one server key\.) Exchange /, '$1 Replace '],
  [
    /^Ledger version (\d+) is in force, and the license needs a later one\./,
    'The license requires a newer ledger version, but version $1 is active.',
  ],
  [
    /^Ledger version (\d+) is in force, and a version can't be lowered\./,
    "Ledger version $1 is active, and can't be lowered.",
  ],
  [
    /^Ledger version (\d+) is unknown to this server\. Its newest is (\d+)\./,
    'This server does not support ledger version $1 (highest supported: $2).',
  ],
  [
    /^([\w" ]+) need(s?) ledger version (\d+): (\d+) is in force\./,
    '$1 require$2 ledger version $3, but version $4 is active.',
  ],
  [/^Sign-ins and the role helpdesk need ledger /, 'Sign-ins and the helpdesk role require ledger '],
  [/^The time waited needs ledger /, 'Recording the elapsed wait requires ledger '],
  [/^([\w ]+) need (ledger version \d+\.)$/, '$1 require $2'],
  [
    /^The log has a license that is too long for the ledger version in force\./,
    'The log contains a license that is too large for the active ledger version.',
  ],
  [/^The license in force names no server with /, 'The active license does not list a server with '],
  [/^The usage record is signed beyond record (\d+) already\./, 'The usage record is already signed beyond record $1.'],

  // Administrators, sign-ins and notices.
  [/^(There is no administrator .*\.) "lic admin list" shows all\.$/s, '$1 Run `lic admin list` to see all of them.'],
  [
    /^(.*) is the last administrator with the role admin whose right is in force: add another one first\.$/s,
    '$1 is the last administrator with an active admin role. Add another one first.',
  ],
  [
    /^(.*) is the last administrator with the role admin whose right has no end: add another one first\.$/s,
    '$1 is the last administrator whose admin role does not expire. Add another one first.',
  ],
  [
    /^Another administrator has this key: each needs a secret of their own\./,
    'Another administrator already uses this secret. Generate a new one.',
  ],
  [/^There are (\d+) administrators, which is the limit\./, 'The limit of $1 administrators has been reached.'],
  [/^The (?:right|role) of this administrator has ended\./, "This administrator's role has expired or was removed."],
  [/^This key is in use: each sign-in needs a new secret\./, 'This secret is already in use. Sign in with a new one.'],
  [
    /^There are (\d+) sign-ins, which is the limit\. Use a secret\./,
    "The limit of $1 sign-ins has been reached. Use an administrator's secret instead.",
  ],
  [/^This secret is not of a sign-in, /, 'This secret does not belong to a sign-in, '],
  [/^(.* is not signed in\.) "lic admin list" shows who is\.$/s, '$1 Run `lic admin list` to see who is signed in.'],
  [/^(\d+) notices are acknowledged, which is the limit\./, 'The limit of $1 acknowledged notices has been reached.'],

  // Grants, named users and directory groups.
  [/^(None of these grants exists\.) "lic status" shows their ids\./, '$1 Run `lic status` to see the grant ids.'],
  [
    /^(.*) has no seat of ("\S+" \S+)\. "lic name" lists the named users\.$/s,
    '$1 is not a named user of $2. Run `lic name` to list the named users.',
  ],
  [/^The license has no named users of /, 'The license has no named-user seats of '],
  [
    /^Too many directory groups are stored\. Apply the policy in force again\./,
    'Too many directory groups are stored. Apply the active policy again.',
  ],
  [/^All directory groups together may have (\d+) members\./, 'Directory groups are limited to $1 members in total.'],
];

/** Converts the message of a `refused` or `rejected` reply to the wording that users see. Other text stays as it is. */
export function wordedRefusal(stored: string): string {
  const refusal = refusals.find(([pattern]) => pattern.test(stored));
  return refusal === undefined ? stored : reworded(stored, refusal);
}

/** The error for a `refused` or `rejected` reply, in the wording that users see. */
export function refusalError({ code, message }: { readonly code: string; readonly message: string }): LicError {
  return new LicError(code, wordedRefusal(message));
}

/** Converts the stored text of a denial or an incident to the wording that users see. Other text stays as it is. */
export function wordedText(stored: string): string {
  const fact = facts.find(([pattern]) => pattern.test(stored));
  return details.reduce(reworded, fact === undefined ? stored : reworded(stored, fact));
}

/** Whether a message of {@link wordedText} gives the queue as the reason why no seat is free. */
export function blamesQueue(shown: string): boolean {
  return shown.startsWith(queuedAhead);
}

/** A stored message without the phrase that repeats the denial's `earliestMs`. */
export function withoutEarliestTime(stored: string): string {
  return stored.replace(/ The counter begins anew at \S+\.|: it can go to another user from \S+ on/, '');
}

function reworded(text: string, [stored, shown]: Phrase): string {
  if (typeof shown === 'string') return text.replace(stored, shown);
  const [, ...groups] = stored.exec(text) ?? [];
  return text.replace(stored, () => shown(...groups.map((group) => group ?? '')));
}

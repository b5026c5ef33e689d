import type { GivenUp } from './rejoin-preview.ts';

const sections = [
  [
    'seats',
    'Held seats',
    'These seats will be revoked, unless the other instance can resume their sessions. Tell the listed users to save their work and check out their seats again.',
  ],
  [
    'borrows',
    'Borrows',
    'These borrowed seats remain usable, but the servers count them as free until each user runs `lic borrow FEATURE --present`.',
  ],
  [
    'returned',
    'Returned borrows',
    'The other instance may still count these seats as borrowed. After the repair, run the command of each borrow that `lic status` still lists for the same user.',
  ],
  ['consumed', 'Consumed units', 'These units will no longer count as consumed.'],
  ['consumptions', 'Requests for those units', 'The saved usage files have all of them.'],
  [
    'refunds',
    'Refunded units',
    'The other instance still counts these units as consumed. Keep the saved usage files for your vendor.',
  ],
  [
    'licenses',
    'Changes to licenses',
    'After the repair, reapply these changes with `lic license add` or `lic reload`.',
  ],
  [
    'policy',
    'Changes to the policy',
    'After the repair, reapply the most recent change with `lic policy apply`. The policy text is in the usage record entry for that change.',
  ],
  [
    'administrators',
    'Changes to administrators',
    'After the repair, reapply these changes with `lic admin add` and `lic admin remove`. Until you do, any administrator who was removed will have access again.',
  ],
  [
    'users',
    'Changes to named users and personal keys',
    'After the repair, reapply these changes with `lic name` and `lic user`.',
  ],
] as const;

const recordAgain =
  'Either keep the saved copy of the usage files for your vendor, or record the consumption again with `lic consume`.';

/** Unlike the other remedies, this one does harm if it is repeated. */
function consumedAdvice({ listedBefore }: GivenUp): string {
  if (listedBefore === undefined) return recordAgain;
  return listedBefore === 'yes'
    ? "Don't record them a second time. Use `lic consume` only for units that you have not yet recorded from the list of another server."
    : `${recordAgain} The other servers of this instance list the same units, so record them only once.`;
}

/** The lists for people, each with what to do about it. */
export function givenUpLines(givenUp: GivenUp, { server, join }: Record<'server' | 'join', string>): string[] {
  const lists = sections.flatMap(([key, title, usual]) => {
    const { count = 0, first = [] } = givenUp[key] ?? {};
    if (count === 0) return [];
    const more = count > first.length ? [`and ${count - first.length} more`] : [];
    const advice = key === 'consumed' ? `${usual} ${consumedAdvice(givenUp)}` : usual;
    return [`${title} (${count}):`, ...[...first, ...more].map((entry) => `  - ${entry}`), `  ${advice}`];
  });
  const repeated =
    lists.length > 0 && givenUp.listedBefore === 'yes'
      ? [
          'Another server of this instance has already rejoined. Its preview had the same entries, unless it had lost its data or lacked the newest ones. Skip the entries that you have dealt with.',
        ]
      : [];
  const nothing =
    givenUp.sharedRecords === null
      ? `It is not known what exists on ${server} but not on ${join}.`
      : `No checkouts, borrowed seats, consumed units or changes were found that exist on ${server} but not on ${join}.`;
  const heading = lists.length > 0 ? `Nothing is merged. The instance of ${server} loses the following:` : nothing;
  return [heading, ...lists, ...[...repeated, ...givenUp.unknown].map((sentence) => `Note: ${sentence}`)];
}

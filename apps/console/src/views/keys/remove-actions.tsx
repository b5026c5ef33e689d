import { findLeavers, removeUsers } from '@lic/http-api/internal/users';
import { errorMessage } from '@lic/interfaces';
import type { VerbResult } from '@lic/protocol/internal/api';
import { plain } from '@lic/runtime/internal/text';
import { Callout } from '../../parts/blocks.tsx';
import { type Action, askToConfirm } from '../../parts/confirmation.tsx';
import { showReceipt } from '../../parts/receipt.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Message, Moment, Name } from '../../parts/texts.tsx';
import { countText, numberText } from '../../text/numbers.ts';
import { askForPreview, Progress, withRequests } from './key-requests.tsx';
import { licenseKeyWarning } from './requirement.tsx';
import { ChosenRows, Names, StaffListFields, staffListIn, staffListText, Warnings } from './staff-list.tsx';

type Removal = VerbResult<'userRemove'>;

/** What outlasts its user's key. */
type Remainder = { readonly user: string; readonly feature: string } & (
  | { readonly kind: 'grant' | 'namedSeat' }
  | { readonly kind: 'borrow'; readonly until: string }
);

const remainderColumns: readonly Column<Remainder>[] = [
  { title: 'User', cell: ({ user }) => <Name text={user} /> },
  { title: 'Feature', cell: ({ feature }) => <Name text={feature} /> },
  { title: 'Keeps', kind: 'half', cell: describeRemainder },
];

function describeRemainder(remainder: Remainder) {
  switch (remainder.kind) {
    case 'grant':
      return 'a seat checked out with the license key';
    case 'namedSeat':
      return 'a named seat';
    case 'borrow':
      return (
        <>
          a borrow until <Moment at={remainder.until} length="local" />
        </>
      );
  }
}

function remaindersOf({ grants = [], borrows, namedSeats }: Removal): Remainder[] {
  return [
    ...grants.map((grant): Remainder => ({ ...grant, kind: 'grant' })),
    ...borrows.map((borrow): Remainder => ({ ...borrow, kind: 'borrow' })),
    ...namedSeats.map((seat): Remainder => ({ ...seat, kind: 'namedSeat' })),
  ];
}

export const removeKey = (name: string): Action => ({
  buttonText: 'Remove',
  title: `Remove the key of ${name}`,
  effect: plain(`All keys ever issued to ${name} will stop working.`),
  preview: () => previewRemoval([name]),
  isHarmful: true,
  run: () => remove([name]),
});

export const removeLeavers: Action = {
  buttonText: 'Remove leavers',
  submitText: 'Preview',
  title: 'Remove leavers',
  effect:
    'Choose a list of current staff. Anyone who is not on it will lose their key; keys for jobs are kept. You can review the names first.',
  details: (
    <>
      <StaffListFields />
      <Progress />
    </>
  ),
  async run(_input, form) {
    const list = await staffListIn(form);
    const { names, people, isMoreThanHalf, respelled } = await withRequests(list.names.length, (ask) =>
      findLeavers(ask, list.names),
    );
    const spellings = respelled.map(
      ({ name, listed }) => `${name} keeps their key because the list contains "${listed}".`,
    );
    const warnings = (
      <>
        <Warnings texts={[...spellings, ...list.warnings]} />
        <ChosenRows list={list} title="Marked rows (keys are kept)" />
      </>
    );
    if (names.length === 0) {
      showReceipt({
        title: 'No leavers found',
        content: (
          <>
            <p>{staffListText(list)} Everyone who has a key is on it.</p>
            {warnings}
          </>
        ),
      });
      return undefined;
    }
    askToConfirm({
      buttonText: 'Remove',
      title: `Remove ${countText(names.length, 'key')}`,
      effect: `${staffListText(list)} Missing from the list: ${numberText(names.length)} of the ${countText(people, 'person', 'people')} with a key.`,
      preview: () => previewRemoval(names),
      isHarmful: true,
      details: (
        <>
          {warnings}
          <Names title="Who loses their key" names={names} />
          {isMoreThanHalf && (
            <label class="check">
              <input type="checkbox" required />
              <b>Yes, remove the keys of more than half of all users</b>
            </label>
          )}
          <Progress />
        </>
      ),
      run: () => remove(names),
    });
    return undefined;
  },
};

async function previewRemoval(names: readonly string[]): Promise<string> {
  const batches: Removal[] = [];
  for await (const batch of removeUsers(askForPreview, names, { dryRun: true })) batches.push(batch);
  const total = (noun: string, countIn: (batch: Removal) => number | undefined): string =>
    countText(
      batches.reduce((sum, batch) => sum + (countIn(batch) ?? 0), 0),
      noun,
    );
  const keys = total('key', ({ removed }) => removed.length);
  const ending = total('checkout', (batch) => batch.ending?.grants);
  const queued = total('queued checkout', (batch) => batch.ending?.queued);
  const effect = `${keys} will be removed. ${ending} will be told to stop, and ${queued} will be denied.`;
  if (batches.flatMap(remaindersOf).length === 0) return effect;
  const borrows = total('borrow', (batch) => batch.borrows.length);
  const seats = total('named seat', ({ namedSeats }) => namedSeats.length);
  const grants = total('checkout', (batch) => batch.grants?.length);
  return `${effect} ${borrows}, ${seats} and ${grants} made with the license key will remain.`;
}

/** Removes keys. If a later batch fails, what remains of the earlier ones is still shown. */
async function remove(names: readonly string[]): Promise<string | undefined> {
  const batches: Removal[] = [];
  try {
    await withRequests(names.length, async (ask) => {
      for await (const batch of removeUsers(ask, names)) batches.push(batch);
    });
  } catch (error) {
    if (batches.length === 0) throw error;
    return report(batches, errorMessage(error));
  }
  return report(batches);
}

/** Returns the outcome as a message, or shows a receipt if there is more to read. */
function report(batches: readonly Removal[], whyStopped?: string): string | undefined {
  const title = `Removed ${countText(batches.flatMap(({ removed }) => removed).length, 'key')}`;
  const warnings = batches.every(({ isRequired }) => isRequired) ? [] : [licenseKeyWarning];
  const remainders = batches.flatMap(remaindersOf);
  if (remainders.length === 0 && whyStopped === undefined) return [`${title}.`, ...warnings].join(' ');
  showReceipt({
    title,
    content: (
      <>
        {whyStopped !== undefined && (
          <Callout tone="critical" isAlert>
            <Message text={whyStopped} /> Try again to remove the remaining keys.
          </Callout>
        )}
        <Warnings texts={warnings} />
        <p>
          A seat checked out with the license key stays in use until you revoke it. A borrow stays valid until it
          expires. A named seat stays assigned until you free it on the feature's page.
        </p>
        <Table
          label="What remains"
          rows={remainders}
          columns={remainderColumns}
          limit={5}
          empty="These users have no seats left."
        />
      </>
    ),
  });
  return undefined;
}

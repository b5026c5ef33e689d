import { decodeSheet, readStaffList } from '@lic/http-api/internal/users';
import { LicError } from '@lic/interfaces';
import { plain } from '@lic/runtime/internal/text';
import { Callout } from '../../parts/blocks.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Name } from '../../parts/texts.tsx';
import { bytesText, countText } from '../../text/numbers.ts';

type StaffList = ReturnType<typeof readStaffList>;

/** The same limit as that of `lic user`. */
const fileBytesMax = 16 * 1024 * 1024;
const warningsShownMax = 5;

export function StaffListFields() {
  return (
    <>
      <label class="field">
        <span>Staff list (CSV, or one name per line)</span>
        <input type="file" name="staff" required />
      </label>
      <label class="field">
        <span>User name column (heading or number)</span>
        <input type="text" name="column" placeholder="Automatic" maxLength={256} autocomplete="off" />
      </label>
      <label class="field">
        <span>Only rows with these values (one column per line)</span>
        <textarea name="only" rows={2} placeholder="For example: Status=Active,On leave" spellcheck={false} />
      </label>
      <label class="field">
        <span>Columns to ignore (one heading per line)</span>
        <textarea name="ignore" rows={2} spellcheck={false} />
      </label>
    </>
  );
}

/** Reads the file of a form's {@link StaffListFields} in the browser, so its other columns are sent nowhere. */
export async function staffListIn(form: FormData): Promise<StaffList> {
  const file = form.get('staff');
  if (!(file instanceof File) || file.size > fileBytesMax)
    throw new LicError('INVALID_ARGUMENT', `Choose a staff list no larger than ${bytesText(fileBytesMax)}.`);
  const [column] = linesIn(form, 'column');
  const subject = `The staff list ${file.name}`;
  return readStaffList(await decodeSheet(new Uint8Array(await file.arrayBuffer()), subject), {
    subject,
    column,
    only: linesIn(form, 'only'),
    ignore: linesIn(form, 'ignore'),
  });
}

function linesIn(form: FormData, field: string): string[] {
  const entered = form.get(field);
  const lines = typeof entered === 'string' ? entered.split('\n') : [];
  return lines.map((line) => line.trim()).filter((line) => line !== '');
}

/** The rows that were excluded or are marked. `title` says what happens to the marked ones. */
export function ChosenRows({ list, title }: { readonly list: StaffList; readonly title: string }) {
  const marks = list.markedColumns.map(
    ({ summary, only, heading }) =>
      `${summary} To exclude the marked rows, start again and enter ${only} under "Only rows with these values". To use them, enter ${heading} under "Columns to ignore".`,
  );
  return (
    <>
      {list.exclusions.map((text) => (
        <p key={text}>{plain(text)}</p>
      ))}
      <Warnings texts={marks} />
      {list.markedRows.length > 0 && <Names title={title} names={list.markedRows} />}
    </>
  );
}

/** Says what was read, so that a wrong column is noticed. */
export function staffListText({ names, heading }: StaffList): string {
  const place = heading === undefined ? '' : ` in the column "${plain(heading)}"`;
  return `The list contains ${countText(names.length, 'name')}${place}.`;
}

export function Warnings({ texts }: { readonly texts: readonly string[] }) {
  if (texts.length === 0) return null;
  const more = texts.length - warningsShownMax;
  return (
    <Callout tone="warning">
      {texts.slice(0, warningsShownMax).map((text) => (
        <p key={text}>{plain(text)}</p>
      ))}
      {more > 0 && <p>The list has {countText(more, 'more warning')}.</p>}
    </Callout>
  );
}

/** The names that an action concerns. */
export function Names({ title, names }: { readonly title: string; readonly names: readonly string[] }) {
  const column: Column<string> = { title, cell: (name) => <Name text={name} /> };
  return <Table label={title} rows={names} columns={[column]} limit={5} empty="None." />;
}

import { doubtAbout } from '@lic/core/internal/policy';
import { issueKeys, type KeyTerms, keysCsv, type NewKey, prepareKeys } from '@lic/http-api/internal/users';
import { errorMessage, LicError } from '@lic/interfaces';
import { isOutcomeUnknown } from '../../api/admin-results.ts';
import { random } from '../../page/clock.ts';
import { saveFile } from '../../page/save-file.ts';
import { Callout } from '../../parts/blocks.tsx';
import { type Action, askToConfirm } from '../../parts/confirmation.tsx';
import { ValidityField, validityMsIn } from '../../parts/expiry.tsx';
import { Secret, showReceipt } from '../../parts/receipt.tsx';
import { Message, Moment } from '../../parts/texts.tsx';
import { countText } from '../../text/numbers.ts';
import { askForPreview, type KeyOwner, Progress, withRequests } from './key-requests.tsx';
import { ChosenRows, Names, StaffListFields, staffListIn, staffListText, Warnings } from './staff-list.tsx';

const fileName = 'keys.csv';

export const issueKey: Action = {
  buttonText: 'Issue a key',
  title: 'Issue a key',
  effect:
    'Checkouts made with the key use this name in the policy and in reports. Your browser generates the key and shows it once.',
  input: { label: 'User name' },
  details: (
    <>
      <TermFields />
      <ServiceField />
    </>
  ),
  preview: (name, form) => previewOne(name, termsIn(form)),
  run: (name, form) => issueOne(name, termsIn(form)),
};

export const replaceKey = (owner: KeyOwner): Action => ({
  buttonText: 'Replace',
  title: `Replace the key of ${owner.name}`,
  hint: 'Replace a lost or expiring key',
  details: (
    <>
      <TermFields present={owner} />
      <ServiceField present={owner} />
    </>
  ),
  preview: (_input, form) => previewOne(owner.name, replacementTerms(owner, form)),
  run: (_input, form) => issueOne(owner.name, replacementTerms(owner, form)),
});

export const issueFromList: Action = {
  buttonText: 'Issue from a list',
  submitText: 'Preview',
  title: 'Issue from a list',
  effect: 'Issues a key to everyone on the list who does not have one yet. You can review the names first.',
  details: (
    <>
      <StaffListFields />
      <TermFields />
      <label class="check">
        <input type="checkbox" name="replace" />
        Also replace existing keys
      </label>
      <Progress />
    </>
  ),
  async run(_input, form) {
    const list = await staffListIn(form);
    const terms = { ...termsIn(form), replace: form.has('replace') };
    const keys = await prepare(list.unmarkedNames, terms);
    const chosenRows = <ChosenRows list={list} title="Marked rows (skipped)" />;
    if (keys.length === 0) {
      showReceipt({
        title: 'No new keys',
        content: (
          <>
            <p>
              {staffListText(list)} Everyone on it already has a key
              {list.markedRows.length > 0 && ' or is in a marked row'}.
            </p>
            <Warnings texts={list.warnings} />
            {chosenRows}
          </>
        ),
      });
      return undefined;
    }
    const replaced = keys.filter(({ isReplaced }) => isReplaced).length;
    const losses =
      replaced === 0 ? [] : [`${countText(replaced, 'existing key')} will stop working for new and queued checkouts.`];
    askToConfirm({
      buttonText: 'Issue and save',
      title: `Issue ${countText(keys.length, 'key')}`,
      effect: `${staffListText(list)} Your browser will save the new keys as ${fileName}.`,
      isHarmful: replaced > 0,
      details: (
        <>
          <Warnings texts={[...losses, ...list.warnings]} />
          {chosenRows}
          <Names title="Who gets a key" names={keys.map(({ name }) => name)} />
          <Progress />
        </>
      ),
      run: () => issueMany(keys, terms),
    });
    return undefined;
  },
};

function TermFields({ present }: { readonly present?: KeyOwner }) {
  return (
    <>
      <ValidityField until={present?.until} />
      <label class="check">
        <input type="checkbox" name="job" defaultChecked={present?.isJob} />
        For an automated job (kept when leavers are removed)
      </label>
    </>
  );
}

function ServiceField({ present }: { readonly present?: KeyOwner }) {
  return (
    <label class="check">
      <input type="checkbox" name="service" defaultChecked={present?.isService} />
      For a service (also kept, and may check out for other users)
    </label>
  );
}

function termsIn(form: FormData): KeyTerms {
  return {
    forMs: validityMsIn(form),
    ...(form.has('job') && { isJob: true }),
    ...(form.has('service') && { isService: true }),
  };
}

function prepare(names: readonly string[], terms: KeyTerms): Promise<NewKey[]> {
  return withRequests(names.length, (ask) => prepareKeys({ ask, random }, names, terms));
}

/** Issues keys, and returns all that are valid or may be. Throws if certainly none is. */
async function issue(keys: readonly NewKey[], terms: KeyTerms) {
  const { issued, until, failure } = await withRequests(keys.length, (ask) => issueKeys(ask, keys, terms));
  if (failure === undefined) return { kept: issued, uncertain: [], until };
  const uncertain = isOutcomeUnknown(failure.error) ? failure.keys : [];
  const kept = [...issued, ...uncertain];
  if (kept.length === 0) throw failure.error;
  return { kept, uncertain, until, whyStopped: errorMessage(failure.error) };
}

function replacementTerms({ isService }: KeyOwner, form: FormData): KeyTerms {
  return {
    ...termsIn(form),
    isJob: form.has('job'),
    ...(isService && { isService: form.has('service') }),
    replace: true,
  };
}

function hasKeyError(name: string): LicError {
  return new LicError('INVALID_ARGUMENT', `${name} already has a key. To issue a new one, use "Replace".`);
}

async function previewOne(name: string, terms: KeyTerms): Promise<string> {
  const [key] = await prepareKeys({ ask: askForPreview, random }, [name], terms);
  if (key === undefined) throw hasKeyError(name);
  return key.isReplaced
    ? `${name} will get a new key. The current key will stop working for new checkouts, and its queued checkouts will be denied. Existing checkouts are not affected.`
    : `${name} will get a key.`;
}

async function issueOne(name: string, terms: KeyTerms): Promise<undefined> {
  if (name === '') throw new LicError('INVALID_ARGUMENT', 'Enter a user name.');
  const { kept, until, whyStopped } = await issue(await prepare([name], terms), terms);
  const [key] = kept;
  if (key === undefined) throw hasKeyError(name);
  const doubt = doubtAbout(name, { of: 'user' });
  showReceipt({
    title: `Key for ${key.name}`,
    content: (
      <>
        {whyStopped !== undefined && (
          <Callout tone="warning" isAlert>
            <Message text={whyStopped} /> The key may have been issued, so keep it and try it. If it is rejected, issue
            the key again.
          </Callout>
        )}
        {doubt !== undefined && <Warnings texts={[`Check the name: ${doubt}`]} />}
        <p>
          Enter this key in the application instead of the license key. <Validity until={until} />
        </p>
        <Secret text={key.text} />
      </>
    ),
  });
}

async function issueMany(keys: readonly NewKey[], terms: KeyTerms): Promise<string | undefined> {
  const { kept, uncertain, until, whyStopped } = await issue(keys, terms);
  if (kept.length === 0) return 'All of these users were issued another key in the meantime.';
  const save = () => saveFile(fileName, new Blob([keysCsv(kept)], { type: 'text/csv' }));
  showReceipt({
    title: countText(kept.length, 'new key'),
    content: (
      <>
        {whyStopped !== undefined && (
          <Callout tone="warning" isAlert>
            <Message text={whyStopped} />{' '}
            {uncertain.length > 0 && `The last ${countText(uncertain.length, 'key')} in the file may not be valid. `}
            Keep the file, and issue from the same list again. If a name appears in both files, use the newer key.
          </Callout>
        )}
        <p>
          Your browser has saved <b>{fileName}</b>. Give each person only their own key, and then delete the file.{' '}
          <Validity until={until} />
        </p>
        <div class="spread">
          <b>You will not be able to download these keys later.</b>
          <button type="button" class="small" onClick={save}>
            Save again
          </button>
        </div>
      </>
    ),
  });
  save();
  return undefined;
}

function Validity({ until }: { readonly until: string | undefined }) {
  if (until === undefined) return null;
  return (
    <>
      Valid until <Moment at={until} />.
    </>
  );
}

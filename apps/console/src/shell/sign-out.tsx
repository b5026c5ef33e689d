import { drafts } from '../page/author.ts';
import { saveFile } from '../page/save-file.ts';
import { signOut } from '../page/sign-in.ts';
import { type Action, askToConfirm } from '../parts/confirmation.tsx';

/** Signs out, and leaves nothing of this person in the browser. It asks first if that would lose a policy draft. */
export function SignOutButton() {
  const press = () => (drafts.own.peek().policy === undefined ? void leave() : askToConfirm(signOutWithDraft));
  return (
    <button type="button" onClick={press}>
      Sign out
    </button>
  );
}

/** Offers the author's policy draft as a file, if there is one. */
export function DraftDownload() {
  const { policy } = drafts.own.value;
  if (policy === undefined) return null;
  const save = () => saveFile('policy-draft.yaml', new Blob([policy.text], { type: 'application/yaml' }));
  return (
    <button type="button" onClick={save}>
      Download your policy draft
    </button>
  );
}

const signOutWithDraft: Action = {
  buttonText: 'Sign out',
  title: 'Sign out and delete your draft',
  effect: 'You have policy changes that are not applied. Signing out deletes them from this browser.',
  isHarmful: true,
  details: <DraftDownload />,
  run: leave,
};

async function leave(): Promise<undefined> {
  drafts.erase();
  await signOut();
}

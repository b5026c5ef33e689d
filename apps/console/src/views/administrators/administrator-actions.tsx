import { adminKeyOf, adminNamePattern, adminRoles, encodeBase64url, foldCase } from '@lic/core/internal';
import { errorMessage, LicError } from '@lic/interfaces';
import { plain } from '@lic/interfaces/internal';
import { isOutcomeUnknown } from '../../api/admin-results.ts';
import { random } from '../../page/clock.ts';
import { connection, isHosted, isThroughCommand, type Role } from '../../page/connection.ts';
import { usesSignIn } from '../../page/sign-in.ts';
import { Callout } from '../../parts/blocks.tsx';
import { type Action, send } from '../../parts/confirmation.tsx';
import { ValidityField, validityMsIn } from '../../parts/expiry.tsx';
import { Secret, showReceipt } from '../../parts/receipt.tsx';
import { Message } from '../../parts/texts.tsx';
import { type Administrator, type Roster, removalText, replacementText, signOutText } from './administrator-effects.ts';

const secretBytes = 32;

const roleTexts: Readonly<Record<Role, string>> = {
  viewer: 'has read-only access to everything',
  helpdesk: 'can see who has seats and free them',
  operator: 'can see everything and run day-to-day operations',
  admin: 'has full access',
};

export const isMe = (name: string): boolean => connection.current.me.name === name;

export const addAdministrator: Action = {
  buttonText: 'Add an administrator',
  title: 'Add an administrator',
  effect: 'Your browser generates a secret and shows it once. Only its public key is stored.',
  input: { label: 'Name' },
  details: <RoleFields present={{ role: 'viewer' }} />,
  async run(name, form) {
    if (!adminNamePattern.test(name))
      throw new LicError(
        'INVALID_ARGUMENT',
        'A name can contain up to 64 characters: letters, digits, and . _ - or @ between them.',
      );
    const { result } = await connection.admin({ verb: 'admins' });
    const present = result.administrators.find((one) => foldCase(one.name) === foldCase(name));
    if (present !== undefined)
      throw new LicError(
        'INVALID_ARGUMENT',
        `${present.name} is already an administrator. To issue a new secret, use "Replace".`,
      );
    return issueSecret(name, form);
  },
};

export const replaceSecret = (present: Administrator, roster: Roster): Action => ({
  buttonText: 'Replace',
  title: `Replace the secret of ${present.name}`,
  hint: 'Issue a new secret, and optionally change the role or expiry',
  effect: plain(replacementText(present, roster)),
  isHarmful: true,
  details: <RoleFields present={present} />,
  run: (_input, form) => issueSecret(present.name, form),
});

export const removeAdministrator = (one: Administrator, roster: Roster): Action => ({
  buttonText: 'Remove',
  title: `Remove the administrator ${one.name}`,
  effect: plain(removalText(one, roster, connection.current.me.name)),
  isHarmful: true,
  async run() {
    await connection.adminBeyondSession({ verb: 'adminRemove', name: one.name });
    return `${one.name} is no longer an administrator.`;
  },
});

export const endSignIns = (name: string, roster: Roster): Action => ({
  buttonText: 'Sign out',
  title: `Sign out ${name}`,
  effect: plain(signOutText(name, roster)),
  isHarmful: true,
  run: () => send({ verb: 'adminSignOut', name }),
});

function RoleFields({ present }: { readonly present: Pick<Administrator, 'role' | 'until'> }) {
  return (
    <>
      <fieldset class="options">
        <legend>Role</legend>
        {Object.entries(roleTexts).map(([role, text]) => (
          <label key={role} class="check">
            <input type="radio" name="role" value={role} defaultChecked={role === present.role} />
            <span>
              <b>{role}</b> {text}
            </span>
          </label>
        ))}
      </fieldset>
      <ValidityField until={present.until} />
    </>
  );
}

/** The new secret is discarded only if the request has certainly failed: it may have replaced the only valid one. */
async function issueSecret(name: string, form: FormData): Promise<undefined> {
  const role = adminRoles.find((one) => one === form.get('role')) ?? 'viewer';
  const isOfThisTab = isMe(name) && !isThroughCommand() && !usesSignIn();
  const secret = encodeBase64url(random(secretBytes));
  const { publicKey: key } = await adminKeyOf(secret);
  let doubt: string | undefined;
  try {
    const request = { verb: 'adminAdd', name, key, role, forMs: validityMsIn(form) } as const;
    await connection.adminBeyondSession(request);
    if (isOfThisTab) connection.setToken(secret);
  } catch (error) {
    if (!isOutcomeUnknown(error)) throw error;
    doubt = errorMessage(error);
  }
  const command = isHosted() ? '`lic login`' : 'the `--token-file` option';
  showReceipt({
    title: `Secret for ${name}`,
    content: (
      <>
        {doubt === undefined ? (
          <p>
            <Message text={`${name} has the ${role} role. The secret works in this console and with ${command}.`} />
          </p>
        ) : (
          <Callout tone="warning" isAlert>
            <Message text={doubt} /> Keep this secret and try signing in with it. If that works, it has replaced any
            earlier secret. If it is rejected, issue the secret again.
          </Callout>
        )}
        <Secret text={secret} />
      </>
    ),
  });
}

import { adminKeyOf, adminNamePattern, adminRoles, encodeBase64url } from '@lic/core/internal';
import { foldCase } from '@lic/core/internal/policy';
import { errorMessage, LicError } from '@lic/interfaces';
import type { VerbResult } from '@lic/protocol/internal/api';
import { isOutcomeUnknown } from '../../api/admin-results.ts';
import { random } from '../../page/clock.ts';
import { connection, isHosted, isThroughCommand, type Role } from '../../page/connection.ts';
import { usesSignIn } from '../../page/sign-in.ts';
import { previewOf } from '../../parts/action-preview.tsx';
import { Callout } from '../../parts/blocks.tsx';
import { type Action, sending } from '../../parts/confirmation.tsx';
import { ValidityField, validityMsIn } from '../../parts/expiry.tsx';
import { Secret, showReceipt } from '../../parts/receipt.tsx';
import { Message } from '../../parts/texts.tsx';

export type Administrator = VerbResult<'admins'>['administrators'][number];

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
  async preview(name, form) {
    await assertNewName(name);
    return previewSecret(name, form);
  },
  async run(name, form) {
    await assertNewName(name);
    return issueSecret(name, form);
  },
};

async function assertNewName(name: string): Promise<void> {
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
}

export const replaceSecret = (present: Administrator): Action => ({
  buttonText: 'Replace',
  title: `Replace the secret of ${present.name}`,
  hint: 'Issue a new secret, and optionally change the role or expiry',
  effect: 'Your browser generates a new secret and shows it once.',
  isHarmful: true,
  details: <RoleFields present={present} />,
  preview: (_input, form) => previewSecret(present.name, form),
  run: (_input, form) => issueSecret(present.name, form),
});

export const removeAdministrator = (one: Administrator): Action => ({
  buttonText: 'Remove',
  title: `Remove the administrator ${one.name}`,
  isHarmful: true,
  preview: () => previewOf({ verb: 'adminRemove', name: one.name }),
  async run() {
    await connection.adminBeyondSession({ verb: 'adminRemove', name: one.name });
    return `${one.name} is no longer an administrator.`;
  },
});

export const endSignIns = (name: string): Action => ({
  buttonText: 'Sign out',
  title: `Sign out ${name}`,
  isHarmful: true,
  ...sending(() => ({ verb: 'adminSignOut', name })),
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

/** A new secret, and the request that makes it valid. */
async function newSecret(name: string, form: FormData) {
  const role = adminRoles.find((one) => one === form.get('role')) ?? 'viewer';
  const secret = encodeBase64url(random(secretBytes));
  const { publicKey: key } = await adminKeyOf(secret);
  return { secret, request: { verb: 'adminAdd', name, key, role, forMs: validityMsIn(form) } as const };
}

async function previewSecret(name: string, form: FormData): Promise<string> {
  return previewOf((await newSecret(name, form)).request);
}

/** The new secret is discarded only if the request has certainly failed: it may have replaced the only valid one. */
async function issueSecret(name: string, form: FormData): Promise<undefined> {
  const isOfThisTab = isMe(name) && !isThroughCommand() && !usesSignIn();
  const { secret, request } = await newSecret(name, form);
  let doubt: string | undefined;
  try {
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
            <Message
              text={`${name} has the ${request.role} role. The secret works in this console and with ${command}.`}
            />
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

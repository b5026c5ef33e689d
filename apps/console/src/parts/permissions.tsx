import { pastedSecret } from '@lic/core/internal';
import { connection, hasRole, isHosted, isThroughCommand, type Role } from '../page/connection.ts';
import { isSigningIn, maySignIn, signInAtProvider, signInFailure } from '../page/sign-in.ts';
import type { Parent } from './blocks.tsx';
import { type Action, ActionButton } from './confirmation.tsx';
import { Icon } from './icon.tsx';

const pasteSecret = (buttonText: string): Action => ({
  buttonText,
  title: buttonText,
  effect: (
    <>
      Paste your secret from <code>lic admin add</code>, or the contents of <code>admin.token</code> in this server's
      data directory. The secret is kept until you close this tab or sign out.
    </>
  ),
  input: { label: 'Token', isSecret: true },
  async run(token) {
    await connection.signIn(pastedSecret(token));
    signInFailure.value = undefined;
    return undefined;
  },
});

/** Signs in at the identity provider if the servers have one, and with a secret in any case. */
export function SignInButtons({ look }: { readonly look: 'small' | 'plain' }) {
  const { signIn } = connection.current.me;
  if (signIn === undefined) return <ActionButton action={pasteSecret('Sign in')} look={look} />;
  return (
    <>
      <button
        type="button"
        class={look}
        title={`Sign in with ${signIn.provider}`}
        aria-disabled={isSigningIn.value}
        onClick={() => void signInAtProvider()}
      >
        Sign in
      </button>
      <ActionButton action={pasteSecret('Use a secret')} look={look} />
    </>
  );
}

/** Whether the user's role is meant to see less than a viewer. Signing in again would not show more. */
export const isHelpdesk = (): boolean => connection.current.me.role === 'helpdesk';

/**
 * Shows its children to users with a role, and explains to others how to sign in. `to` ends the sentence "Sign in to
 * …".
 */
export function Restricted({ needs, to, children }: Parent & { readonly needs: Role; readonly to: string }) {
  if (hasRole(needs)) return <>{children}</>;
  return (
    <div class="callout restricted" data-tone="neutral">
      <Icon name="lock" />
      <WayIn who={needs === 'viewer' ? '' : ` as an ${needs}`} to={to} />
    </div>
  );
}

function WayIn({ who, to }: { readonly who: string; readonly to: string }) {
  if (isHelpdesk()) return <p>The helpdesk role does not allow you to {to}.</p>;
  if (isHosted()) return <p>Your role does not allow you to {to}.</p>;
  if (maySignIn())
    return (
      <>
        <p>
          Sign in{who} to {to}.
        </p>
        <SignInButtons look="small" />
      </>
    );
  return (
    <p>
      Run <code>lic console --token-file FILE</code>
      {who} to {to}.{!isThroughCommand() && ' Sign-in is disabled because this connection does not use TLS.'}
    </p>
  );
}

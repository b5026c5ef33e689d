import { pastedSecret } from '@lic/core/internal';
import { useEffect, useRef, useState } from 'preact/hooks';
import { drafts, hasLostAccess } from '../page/author.ts';
import { nowMs } from '../page/clock.ts';
import { connection, isHosted, signedInUntil } from '../page/connection.ts';
import { isSigningIn, signInAtProvider, signInFailure, signOut, usesSignIn } from '../page/sign-in.ts';
import { useTask } from '../page/use-task.ts';
import { Callout } from '../parts/blocks.tsx';
import { Failure } from '../parts/loaded.tsx';
import { Message, Name } from '../parts/texts.tsx';
import { DraftDownload } from './sign-out.tsx';

/**
 * Replaces the console when its user's access ends. It is also all that a hosted console shows without a secret, so it
 * names no customer.
 */
export function SignInPage() {
  const [secret, setSecret] = useState('');
  const input = useRef<HTMLInputElement>(null);
  const task = useTask<boolean>();
  useEffect(() => {
    document.title = 'Sign in · lic console';
    input.current?.focus();
  }, []);
  const { isTokenUnused, whyClosed, me } = connection.current;
  // The page stays until the first report has arrived.
  const isBusy = task.isRunning === true || (task.value === true && !isTokenUnused);
  const hasProvider = me.signIn !== undefined;
  const submitText = hasProvider ? 'Use the secret' : 'Sign in';
  const submit = (event: Event) => {
    event.preventDefault();
    if (isBusy) return;
    task.run(async () => {
      await connection.signIn(pastedSecret(secret));
      return true;
    });
  };
  return (
    <main class="sign-in">
      <div class="brand">
        <b>lic console</b>
      </div>
      <form class="card" onSubmit={submit}>
        <h1>Sign in</h1>
        {hasLostAccess() && <LostAccess />}
        <SignInProgress />
        {hasProvider && (
          <button
            type="button"
            class="primary"
            aria-disabled={isSigningIn.value}
            onClick={() => void signInAtProvider()}
          >
            Sign in
          </button>
        )}
        {isHosted() && (
          <p class="muted">
            Enter the administrator's secret that came with your purchase, not the license key that users enter.
          </p>
        )}
        <label class="field">
          <span>Administrator's secret</span>
          <input
            ref={input}
            type="password"
            required
            maxLength={256}
            autocomplete="current-password"
            value={secret}
            onInput={(event) => setSecret(event.currentTarget.value)}
          />
        </label>
        <Failure error={task.error} />
        {isTokenUnused && !hasLostAccess() && !isBusy && task.error === undefined && (
          <Callout tone="warning" isAlert>
            {whyClosed ?? 'Your secret is no longer valid.'}
          </Callout>
        )}
        <button type="submit" class={hasProvider ? undefined : 'primary'} aria-disabled={isBusy}>
          {isBusy ? 'Signing in…' : submitText}
        </button>
        <small>
          The secret is kept until you close this tab or sign out.
          {isHosted() && " If you have lost it, ask the vendor's support for a new one."}
        </small>
        <DraftDownload />
        {!isHosted() && (
          <button type="button" class="quiet" onClick={() => void signOut()}>
            Continue without signing in
          </button>
        )}
      </form>
    </main>
  );
}

function LostAccess() {
  const name = <Name text={drafts.author.value ?? ''} />;
  if (usesSignIn() && Date.parse(signedInUntil.read() ?? '') <= nowMs.value)
    return (
      <Callout tone="warning" isAlert>
        <b>Your session has expired.</b> Sign in again as {name} to continue.
      </Callout>
    );
  return (
    <Callout tone="warning" isAlert>
      <b>Your access was removed.</b>{' '}
      {usesSignIn() ? (
        <>The session of {name} was ended.</>
      ) : (
        <>The role of {name} was revoked or has expired, or the secret was replaced.</>
      )}
    </Callout>
  );
}

export function SignInProgress() {
  if (isSigningIn.value)
    return (
      <p class="muted" role="status">
        Signing in…
      </p>
    );
  if (signInFailure.value === undefined) return null;
  return (
    <Callout tone="critical" isAlert>
      <Message text={signInFailure.value} />
    </Callout>
  );
}

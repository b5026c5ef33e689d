import { pastedSecret } from '@lic/core/internal';
import { useEffect, useRef, useState } from 'preact/hooks';
import { connection } from '../page/connection.ts';
import { useTask } from '../page/use-task.ts';
import { Callout } from '../parts/blocks.tsx';
import { Failure } from '../parts/loaded.tsx';

/** All that a hosted console shows without a secret. It is the same at every address, so it names no customer. */
export function HostedSignIn() {
  const [secret, setSecret] = useState('');
  const input = useRef<HTMLInputElement>(null);
  const task = useTask<boolean>();
  useEffect(() => {
    document.title = 'Sign in · lic console';
    input.current?.focus();
  }, []);
  const { isTokenUnused, whyClosed } = connection.current;
  // The page stays until the first report has arrived.
  const isBusy = task.isRunning === true || (task.value === true && !isTokenUnused);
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
        <p class="muted">
          Enter the administrator's secret that came with your purchase, not the license key that users enter.
        </p>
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
        {isTokenUnused && !isBusy && task.error === undefined && (
          <Callout tone="warning" isAlert>
            {whyClosed ?? 'Your secret is no longer valid.'}
          </Callout>
        )}
        <button type="submit" class="primary" aria-disabled={isBusy}>
          {isBusy ? 'Signing in…' : 'Sign in'}
        </button>
        <small>
          The secret is kept until you close this tab or sign out. If you have lost it, ask the vendor's support for a
          new one.
        </small>
      </form>
    </main>
  );
}

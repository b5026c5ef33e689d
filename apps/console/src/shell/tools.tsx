import type { StatusEvent } from '@lic/http-api/internal';
import { useEffect, useRef } from 'preact/hooks';
import { connection, isThroughCommand, rest } from '../page/connection.ts';
import { goTo, linkTo, route, setParameters } from '../page/route.ts';
import { hasShortcut } from '../page/shortcut.ts';
import { maySignIn, usesSignIn } from '../page/sign-in.ts';
import { switchTheme } from '../page/theme.ts';
import { Badge } from '../parts/blocks.tsx';
import { Icon } from '../parts/icon.tsx';
import { SignInButtons } from '../parts/permissions.tsx';
import { LicenseBadge } from '../views/overview/license-badge.tsx';
import { serviceVerdictOn } from '../views/overview/service-verdict.ts';
import { SignOutButton } from './sign-out.tsx';

/** The toolbar above every view. */
export function Tools({ status }: { readonly status: StatusEvent }) {
  const { tone, title } = serviceVerdictOn(status);
  return (
    <section class="tools" aria-label="Tools">
      <Search />
      <a href={linkTo('overview')} aria-live="polite">
        {rest.isResting.value ? <Badge>Paused</Badge> : <Badge tone={tone}>{title}</Badge>}
      </a>
      <LicenseBadge status={status} />
      <div class="account">
        <button
          type="button"
          class="quiet"
          aria-label="Toggle dark mode"
          title="Toggle dark mode"
          onClick={switchTheme}
        >
          <Icon name="theme" />
        </button>
        <Account />
      </div>
    </section>
  );
}

function Search() {
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => {
    const focusOnSlash = (event: KeyboardEvent) => {
      if (event.key !== '/' || event.metaKey || !hasShortcut.value) return;
      if (document.activeElement?.matches('input:not([type=checkbox]), textarea, select')) return;
      event.preventDefault();
      input.current?.focus();
    };
    addEventListener('keydown', focusOnSlash);
    return () => removeEventListener('keydown', focusOnSlash);
  }, []);
  const search = (q: string) => (route.value.view === 'search' ? setParameters({ q }) : goTo('search', { q }));
  return (
    <search class="search">
      <Icon name="search" />
      <input
        ref={input}
        type="search"
        aria-label="Find a feature, user, host or label"
        aria-keyshortcuts={hasShortcut.value ? '/' : undefined}
        placeholder="Find a feature, user, host or label"
        maxLength={256}
        value={route.value.parameters['q'] ?? ''}
        onInput={(event) => search(event.currentTarget.value)}
        onKeyDown={enterResults}
      />
    </search>
  );
}

/** Enter opens the first result, and the down arrow moves the focus to it. */
function enterResults(event: KeyboardEvent): void {
  if (route.value.view !== 'search') return;
  const first = document.querySelector<HTMLElement>('main :is(.links, tbody) a');
  // While a list is loading, it shows the results of the earlier words.
  if (first === null || first.closest('[aria-busy=true]') !== null) return;
  if (event.key === 'Enter') first.click();
  else if (event.key === 'ArrowDown') {
    event.preventDefault();
    first.focus();
  }
}

function Account() {
  const { name, role } = connection.current.me;
  const hasEnded = role === null && maySignIn() && usesSignIn();
  return (
    <>
      {role !== null && (
        <p>
          <b>{name}</b> <small>{role}</small>
        </p>
      )}
      {role === null && maySignIn() && <SignInButtons look="plain" />}
      {connection.token.value !== undefined && !hasEnded && !isThroughCommand() && <SignOutButton />}
    </>
  );
}

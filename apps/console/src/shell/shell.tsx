import { plain } from '@lic/interfaces';
import { useEffect, useErrorBoundary, useRef, useState } from 'preact/hooks';
import { connection, isHosted, isThroughCommand, rest } from '../page/connection.ts';
import { linkTo, route } from '../page/route.ts';
import { isSigningIn, signInFailure, usesSignIn } from '../page/sign-in.ts';
import { useLicenses } from '../page/use-answer.ts';
import { Callout, type Parent } from '../parts/blocks.tsx';
import { Confirmations } from '../parts/confirmation.tsx';
import { Icon } from '../parts/icon.tsx';
import { Receipts } from '../parts/receipt.tsx';
import { Message, Moment, Name } from '../parts/texts.tsx';
import { userZone } from '../text/times.ts';
import { withHostedNotices } from '../views/overview/hosted-health.ts';
import { HostedSignIn } from './hosted-sign-in.tsx';
import { Tools } from './tools.tsx';
import { menu, type View, viewNamed } from './views.ts';

/** The whole page. */
export function Shell() {
  const needsSecret = isHosted() && connection.session.value?.me.role === null;
  return (
    <>
      {needsSecret ? <HostedSignIn /> : <Console />}
      <Receipts />
    </>
  );
}

/** The menu, the tools, and the view that the URL names. */
function Console() {
  const view = viewNamed(route.value.view);
  const report = connection.status.value;
  const status = report && isHosted() ? withHostedNotices(report) : report;
  const subject = view.heading === undefined ? route.value.parameters['name'] : undefined;
  const heading = useRef<HTMLHeadingElement>(null);
  const [isMenuOpen, setMenuOpen] = useState(false);
  useEffect(() => {
    // A link loads no new document, so the page imitates the browser's navigation.
    const begin = () => {
      heading.current?.focus();
      scrollTo(0, 0);
    };
    const closeMenu = (event: Event) => {
      const isOwnButton = event.target instanceof Element && event.target.closest('.menu-button') !== null;
      if (event instanceof KeyboardEvent ? event.key === 'Escape' : !isOwnButton) setMenuOpen(false);
    };
    const listening = new AbortController();
    addEventListener('hashchange', begin, listening);
    for (const type of ['click', 'keydown']) addEventListener(type, closeMenu, listening);
    return () => listening.abort();
  }, []);
  const page = plain(subject ?? view.label);

  return (
    <div class={isMenuOpen ? 'shell menu-open' : 'shell'}>
      <header class="side">
        <button type="button" class="skip" onClick={() => heading.current?.focus()}>
          Skip to content
        </button>
        <div>
          <button
            type="button"
            class="quiet menu-button"
            aria-label="Menu"
            aria-expanded={isMenuOpen}
            onClick={() => setMenuOpen(!isMenuOpen)}
          >
            <Icon name="menu" />
          </button>
          <div class="brand">{status ? <Vendor page={page} /> : <b>lic console</b>}</div>
          <div class="drawer">
            <Menu current={view} />
            {status && <Source />}
          </div>
        </div>
      </header>
      {status && <Tools status={status} />}
      <main>
        <h1 ref={heading} tabIndex={-1}>
          {view.heading ?? (
            <>
              <small class="below">{view.label}</small> <Name text={subject ?? ''} />
            </>
          )}
        </h1>
        <ConnectionTrouble />
        <SignInProgress />
        {status && (
          // A change of role drops the data that was loaded with the earlier one.
          <Contained key={`${view.name} ${subject} ${connection.current.me.role}`}>
            <view.Content status={status} />
          </Contained>
        )}
        <Confirmations />
      </main>
    </div>
  );
}

function Menu({ current }: { readonly current: View }) {
  const isForHelpdesk = connection.session.value?.me.role === 'helpdesk';
  // The first answer decides which views there are.
  if (!connection.hasAnswer.value && connection.outage.value === undefined) return null;
  return (
    <nav class="menu" aria-label="Views">
      {menu()
        .filter(({ isForViewers }) => !(isForViewers && isForHelpdesk))
        .map(({ name, label }) => (
          <a key={name} href={linkTo(name)} aria-current={name === current.name ? 'page' : undefined}>
            <Icon name={name} />
            {label}
          </a>
        ))}
    </nav>
  );
}

/** Names the vendor in the header and in the title of the tab, since a site has one console for each vendor. */
function Vendor({ page }: { readonly page: string }) {
  const { vendor = '', licensee = '' } = useLicenses().value?.licenses[0] ?? {};
  const [name, suffix] = vendor === '' ? ['lic console', ''] : [plain(vendor), ' licenses'];
  useEffect(() => {
    document.title = `${page} · ${name}${suffix}`;
  }, [page, name, suffix]);
  return (
    <p>
      <b>
        <bdi>{name}</bdi>
        <span>{suffix}</span>
      </b>{' '}
      <small class="below">
        <Name text={licensee} />
      </small>
    </p>
  );
}

function Source() {
  return (
    <p class="source">
      <span class="below">{sourceText()}</span>
      Times in {userZone}
    </p>
  );
}

function sourceText(): string {
  if (rest.isResting.value) return 'Paused';
  if (connection.outage.value) return 'Not connected';
  if (isThroughCommand()) return 'Live through lic console';
  return isHosted() ? 'Live' : `Live from ${connection.current.me.server}`;
}

function ConnectionTrouble() {
  const outage = connection.outage.value;
  const me = connection.session.value?.me;
  if (rest.isResting.value)
    return (
      <p class="resting" role="status">
        Updates are paused. Move the pointer or press a key to resume.
      </p>
    );
  if (outage !== undefined)
    return (
      <Callout tone="critical" isAlert>
        <b>{isHosted() ? 'Connection lost.' : 'No server is reachable.'} Retrying…</b>{' '}
        {outage.lastMessageMs === undefined ? (
          <Message text={outage.reason} />
        ) : (
          <>
            Last updated <Moment at={outage.lastMessageMs} />.
          </>
        )}
      </Callout>
    );
  if (me === undefined) return <p class="empty">Connecting…</p>;
  if (!connection.current.isTokenUnused) return null;
  if (usesSignIn())
    return (
      <Callout tone="warning" isAlert>
        <b>Your session has expired or is not valid on {me.server}.</b> Sign in again to see more than the public data.
      </Callout>
    );
  return (
    <Callout tone="warning" isAlert>
      <b>Your token is not valid on {me.server}.</b> An <code>admin.token</code> is valid only on the server that
      created it. A secret from <code>lic admin add</code> is valid on every server that uses TLS, until its role
      expires.
    </Callout>
  );
}

function SignInProgress() {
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

/**
 * A page may stay open while the servers are upgraded. A view that can't read their answers leaves the others working.
 */
function Contained({ children }: Parent) {
  if (useErrorBoundary(reportError)[0] === undefined) return <>{children}</>;
  return (
    <Callout tone="critical" isAlert>
      This page can't be displayed. {isHosted() ? 'The service' : 'The servers'} may have been upgraded, so try
      reloading it.
    </Callout>
  );
}

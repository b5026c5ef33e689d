import type { StatusEvent } from '@lic/http-api/internal';
import { errorMessage } from '@lic/interfaces';
import { plain } from '@lic/runtime/internal/text';
import { useEffect, useRef, useState } from 'preact/hooks';
import { allPools, useUnlistedPools } from '../page/all-pools.ts';
import { drafts, hasLostAccess } from '../page/author.ts';
import { connection, isHosted, isThroughCommand, rest } from '../page/connection.ts';
import { isPaused, resumeUpdates } from '../page/pause.ts';
import { linkTo, route } from '../page/route.ts';
import { usesSignIn } from '../page/sign-in.ts';
import { useLicenses } from '../page/use-answer.ts';
import { Callout } from '../parts/blocks.tsx';
import { Confirmations } from '../parts/confirmation.tsx';
import { Contained } from '../parts/contained.tsx';
import { Icon } from '../parts/icon.tsx';
import { Receipts } from '../parts/receipt.tsx';
import { Message, Moment, Name } from '../parts/texts.tsx';
import { isOffered } from '../parts/view-link.tsx';
import { userZone } from '../text/times.ts';
import { withHostedNotices } from '../views/overview/hosted-health.ts';
import { Preferences } from './preferences.tsx';
import { SignInPage, SignInProgress } from './sign-in-page.tsx';
import { Tools } from './tools.tsx';
import { menu, type View, viewNamed } from './views.ts';

/** The whole page. */
export function Shell() {
  const needsSecret = isHosted() && connection.session.value?.me.role === null;
  return (
    <>
      {needsSecret || hasLostAccess() ? <SignInPage /> : <Console />}
      <Receipts />
    </>
  );
}

/** The menu, the tools, and the view that the URL names. */
function Console() {
  const view = viewNamed(route.value.view);
  const report = connection.status.value && { ...connection.status.value, pools: allPools.value };
  const status = report && isHosted() ? withHostedNotices(report) : report;
  const shown = useShownReport(status);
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
      if (closesMenu(event)) setMenuOpen(false);
    };
    const listening = new AbortController();
    addEventListener('hashchange', begin, listening);
    for (const type of ['click', 'keydown', 'focusin']) addEventListener(type, closeMenu, listening);
    return () => listening.abort();
  }, []);
  const page = plain(subject ?? view.label);
  // A change of person or role drops what was loaded or typed before it.
  const contentKey = `${view.name} ${subject} ${drafts.author.value} ${connection.session.value?.me.role}`;
  useEffect(resumeUpdates, [contentKey]);
  // A page may stay open while the servers are upgraded, and then can't read all their answers.
  const failure = `This page can't be displayed. ${isHosted() ? 'The service' : 'The servers'} may have been upgraded, so try reloading it.`;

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
            {status && <Preferences />}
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
        <PauseNotice />
        {status?.poolsCut && <UnlistedPools />}
        {shown && (
          <Contained key={contentKey} failure={failure}>
            <view.Content status={shown} />
          </Contained>
        )}
        <Confirmations />
      </main>
    </div>
  );
}

/** On a narrow screen, the open menu covers the view, so it closes before the focus can move behind it. */
function closesMenu(event: Event): boolean {
  if (event instanceof KeyboardEvent) return event.key === 'Escape';
  const isIn = (selector: string) => event.target instanceof Element && event.target.closest(selector) !== null;
  return event.type === 'focusin' ? isIn('main') : !isIn('.menu-button, .preferences');
}

function Menu({ current }: { readonly current: View }) {
  // The first answer decides which views there are.
  if (!connection.hasAnswer.value && connection.outage.value === undefined) return null;
  return (
    <nav class="menu" aria-label="Views">
      {menu()
        .filter(({ name }) => isOffered(name))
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
  if (rest.isResting.value || isPaused.value) return 'Paused';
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
  if (outage?.isRefused)
    return (
      <Callout tone="warning" isAlert>
        <b>{outage.isAccessRemoved ? 'Your access was removed.' : 'This tab is not signed in.'}</b>{' '}
        <Message text={outage.reason} />
      </Callout>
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

/** Loads the features that the report has no room for, and says so while they are missing. */
function UnlistedPools() {
  const { value, error } = useUnlistedPools();
  if (error === undefined) return value === undefined ? <p aria-busy>Loading more features…</p> : null;
  return (
    <Callout tone="warning" isAlert>
      <b>Some features are missing or outdated.</b> <Message text={errorMessage(error)} />
    </Callout>
  );
}

function PauseNotice() {
  if (!isPaused.value) return null;
  return (
    <Callout tone="info" isAlert>
      <div class="spread">
        Live updates are off until you open another view or start an action.
        <button type="button" class="small" onClick={resumeUpdates}>
          Resume
        </button>
      </div>
    </Callout>
  );
}

/** The latest report, or the one that was on the page when the user paused the updates. */
function useShownReport(latest: StatusEvent | undefined): StatusEvent | undefined {
  const shown = useRef(latest);
  if (!isPaused.value || latest === undefined) shown.current = latest;
  return shown.current;
}

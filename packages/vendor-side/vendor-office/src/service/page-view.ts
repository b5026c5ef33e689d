import { createHash } from 'node:crypto';
import { plain, pluralForm } from '@lic/runtime/internal/text';
import { html, raw } from 'hono/html';
import { type Customer, productLines } from '../customers/customer-list.ts';
import type { Catalog } from '../input/catalog.ts';
import type { Sale } from '../issuing/places/sale.ts';
import type { ReleasePlan } from '../sales/release-plan.ts';

/** A sale, with the periods of its products. */
export type ShownSale = Sale & { readonly held: Customer };

/** What the customer's page shows besides its forms. */
export interface PageState {
  /** The key as it was typed. The forms post it again, so it is never in a URL or a cookie. */
  readonly key?: string;
  readonly sale?: ShownSale;
  /** The machine whose release the customer is asked to confirm. */
  readonly question?: ReleasePlan;
  readonly notice?: string;
  readonly problem?: string;
  readonly download?: { readonly name: string; readonly text: string };
}

const style = `
:root { color-scheme: light dark; font: 1rem/1.5 system-ui, sans-serif }
main { max-width: 44rem; margin: 2rem auto; padding: 0 .5rem; overflow-wrap: anywhere }
header { font-weight: 600 }
h1 { margin: 0 0 1rem }
footer { margin-top: 2rem; border-top: 1px solid #8886 }
h2 { margin: 2rem 0 .5rem }
label { display: block; margin: .75rem 0 }
input, textarea { display: block; box-sizing: border-box; width: 100%; padding: .4rem; font: 1rem monospace }
input:not([type=file]), textarea { border: 1px solid #808080; border-radius: .2rem }
:focus-visible { outline: 2px solid; outline-offset: 2px }
h2:focus-visible { outline: none }
td button { margin-left: .5rem }
button { padding: .3rem .9rem; font: inherit; white-space: nowrap }
table { width: 100%; border-collapse: collapse }
th, td { padding: .4rem .75rem .4rem 0; border-bottom: 1px solid #8886; text-align: left }
th, time { white-space: nowrap }
@media (width < 30rem) {
  tr { display: grid; grid-template-columns: 7rem 1fr; align-items: baseline; padding: .4rem 0; border-bottom: 1px solid #8886 }
  th, td { padding: 0; border: 0 }
  tr > :first-child { grid-column: 1 / -1; font-weight: 600 }
}
[role] { padding: .5rem 1rem; border-left: .3rem solid #2a7; background: #8882; white-space: pre-line }
[role=alert] { border-color: #d33 }`;

/** Marks the answer to a form, where the keyboard continues. A browser focuses the first element that has this. */
const focused = raw('tabindex="-1" autofocus');

/** The page's Content-Security-Policy: it has no script, loads nothing, and can't be framed. */
export const pagePolicy = `default-src 'none'; style-src 'sha256-${createHash('sha256').update(style).digest('base64')}'; img-src data:; form-action 'self'; base-uri 'none'; frame-ancestors 'none'`;

/** Renders the page. Its forms post to the page's own URL, so it works below any path. */
export async function pageResponse(state: PageState, catalog: Catalog | undefined, status: number): Promise<Response> {
  const { key = '', question, notice, problem, download } = state;
  const { name = catalog?.vendor, support } = catalog?.page ?? {};
  const vendor = name && plain(name);
  const page = await html`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Your license${vendor && ` from ${vendor}`}</title>
<link rel="icon" href="data:,">
<style>${raw(style)}</style>
<main>
  ${vendor && html`<header>${vendor}</header>`}
  <h1>Your license</h1>
  ${problem && html`<p role="alert" ${focused}>${problem}</p>`}
  ${notice && html`<p role="status" ${focused}>${notice}</p>`}
  ${download && downloadLink(download)}
  ${question === undefined ? overview(state, catalog) : releaseQuestion(question, key)}
  ${support && html`<footer><p>Need help? Contact ${link(support, support)}.</p></footer>`}
</main>
</html>
`;
  return new Response(String(page), { status, headers: { 'content-type': 'text/html; charset=utf-8' } });
}

/** The catalog's schema allows only web and e-mail addresses. */
function link(address: string, text: string) {
  return html`<a href="${/^https?:/.test(address) ? address : `mailto:${address}`}" rel="noreferrer">${text}</a>`;
}

function overview({ key = '', sale }: PageState, catalog: Catalog | undefined) {
  return html`<form method="post">
    <label>License key <input name="key" value="${key}" required autocomplete="off" spellcheck="false"></label>
    <button>Show my machines</button>
  </form>
  ${sale && saleSection(sale, key, catalog?.page?.renew)}
  ${requestForm(sale, catalog)}`;
}

/** Servers may always be set up offline, and desktops only if the catalog allows it. */
function requestForm(sale: Sale | undefined, catalog: Catalog | undefined) {
  const mayBe = (kind: Sale['kind']): boolean => sale === undefined || (sale.kind === kind && !sale.hasEnded);
  const isForDesktops = mayBe('desktops') && catalog?.activation.offline === true;
  if (!isForDesktops && !mayBe('servers')) return false;
  return html`<h2>${isForDesktops ? 'Offline activation' : 'License servers without internet access'}</h2>
  <form method="post" enctype="multipart/form-data">
    <label>Choose the request file created by ${isForDesktops ? 'the machine' : html`<code>lic setup</code>`} <input type="file" name="file"></label>
    <label>Or paste its text <textarea name="request" rows="4" autocomplete="off" spellcheck="false"></textarea></label>
    <button>Get the license</button>
  </form>`;
}

function releaseQuestion(question: ReleasePlan, key: string) {
  const { id, name, heldUntil, earlyMoves, held, successor } = question;
  const moves = `This license allows ${earlyMoves} ${pluralForm(earlyMoves, 'move', 'moves')} between machines at a time. Moves currently in progress: ${held}.`;
  const effect =
    heldUntil === null
      ? 'An earlier offline license file of that machine never expires.'
      : `The product will stop working on that machine by ${heldUntil} UTC, unless you activate it there again.`;
  return html`<h2 ${focused}>Release ${plain(name)}?</h2>
  <p>${effect}</p>
  ${earlyMoves > 0 && html`<p>${heldUntil === null ? 'For that reason' : 'Until then'}, the release uses up one move to another machine. ${moves}</p>`}
  <p><strong>${successorText(successor)}</strong></p>
  <form method="post">
    <input type="hidden" name="key" value="${key}">
    <button name="release" value="${id}">Yes, release it</button> <button>No, keep it</button>
  </form>`;
}

function successorText(successor: ReleasePlan['successor']): string {
  switch (successor.when) {
    case 'now':
      return 'You can activate another machine immediately.';
    case 'later':
      return `You can't activate another machine before ${successor.from} UTC.`;
    case 'afterApproval':
    case 'never':
      return 'To activate another machine, you will need to contact the vendor.';
    case 'saleEnded':
      return "You can't activate another machine, because this license is no longer active.";
  }
}

function downloadLink({ name, text }: NonNullable<PageState['download']>) {
  const url = `data:application/octet-stream;base64,${Buffer.from(text).toString('base64')}`;
  return html`<p><a download="${name}" href="${url}">Download ${name}</a></p>`;
}

function saleSection(sale: ShownSale, key: string, renew: string | undefined) {
  const { hasEnded, held } = sale;
  const products = productLines(held, 'page', 'all').map((line) => html`<li>${line}</li>`);
  const expires = held.until !== null || held.products.some(({ until }) => until !== null);
  return html`<h2 ${focused}>${plain(sale.licensee)}</h2>
  ${hasEnded ? html`<p>This license is no longer active.</p>` : html`<ul>${products}</ul>`}
  ${!hasEnded && expires && html`<p>Each date is the last paid day, in UTC.</p>`}
  ${renew !== undefined && (hasEnded || expires) && html`<p>${link(renew, 'Renew your license')}</p>`}
  ${machinesOf(sale, key)}`;
}

function machinesOf(sale: Sale, key: string) {
  if (sale.kind === 'desktops') return machineTable(sale, key);
  if (sale.kind === 'servers') return serverList(sale);
  if (sale.hasEnded) return false;
  return html`<p>The vendor hosts these seats, so you need no server. Enter the key in the product, on any number of machines. They share the seats.</p>`;
}

function serverList({ servers }: Sale) {
  if (servers.length === 0) return html`<p>No servers are set up yet. Run <code>lic setup</code> with this key.</p>`;
  const items = servers.map(({ address }) => html`<li>${plain(address)}</li>`);
  return html`<ol>${items}</ol><p>To replace a server, contact the vendor.</p>`;
}

function machineTable({ machines, places }: Sale, key: string) {
  const rows = machines.map(
    (one) =>
      html`<tr><td>${plain(one.name)}</td><td><time>${one.activatedAt.slice(0, 10)}</time></td><td>${statusOf(one)}</td></tr>`,
  );
  const table = html`<form method="post">
    <input type="hidden" name="key" value="${key}">
    <table><tr><th>Machine</th><th>Activated</th><th>Status</th></tr>${rows}</table>
  </form>`;
  const taken = machines.filter(({ isReleased }) => !isReleased).length;
  return html`<p>Machines in use: ${taken} of ${places}.</p>${rows.length > 0 && table}`;
}

function statusOf({ id, name, isOffline, isReleased, heldUntil }: Sale['machines'][number]) {
  if (isReleased)
    return typeof heldUntil === 'string'
      ? `Released. The product will stop working on that machine by ${heldUntil} UTC.`
      : 'Released.';
  if (isOffline) return 'Activated for offline use. Only the vendor can release this machine.';
  return html`In use <button name="ask" value="${id}" aria-label="Release ${plain(name)}">Release</button>`;
}

import { createHash } from 'node:crypto';
import { plain } from '@lic/interfaces';
import { html, raw } from 'hono/html';
import type { Sale } from '../sales/sale.ts';

/** What the customer's page shows besides its forms. */
export interface PageState {
  /** The key as it was typed. The forms post it again, so it is never in a URL or a cookie. */
  readonly key?: string;
  readonly sale?: Sale;
  readonly notice?: string;
  readonly problem?: string;
  readonly download?: { readonly name: string; readonly text: string };
}

const style = `
:root { color-scheme: light dark; font: 1rem/1.5 system-ui, sans-serif }
main { max-width: 44rem; margin: 2rem auto; padding: 0 .5rem; overflow-wrap: anywhere }
h2 { margin: 2rem 0 .5rem }
label { display: block; margin: .75rem 0 }
input, textarea { display: block; box-sizing: border-box; width: 100%; padding: .4rem; font: 1rem monospace }
button { padding: .3rem .9rem; font: inherit; white-space: nowrap }
table { width: 100%; border-collapse: collapse }
th, td { padding: .4rem .75rem .4rem 0; border-bottom: 1px solid #8886; text-align: left }
[role] { padding: .5rem 1rem; border-left: .3rem solid #2a7; background: #8882; white-space: pre-line }
[role=alert] { border-color: #d33 }`;

/** The page's Content-Security-Policy: it has no script, loads nothing, and can't be framed. */
export const pagePolicy = `default-src 'none'; style-src 'sha256-${createHash('sha256').update(style).digest('base64')}'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'`;

/** Renders the page. Its forms post to the page's own URL, so it works below any path. */
export async function pageResponse(
  { key = '', sale, notice, problem, download }: PageState,
  status = 200,
): Promise<Response> {
  const page = await html`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Your license</title>
<style>${raw(style)}</style>
<main>
  <h1>Your license</h1>
  ${problem && html`<p role="alert">${problem}</p>`}
  ${notice && html`<p role="status">${notice}</p>`}
  ${download && downloadLink(download)}
  <form method="post">
    <label>License key <input name="key" value="${key}" required autocomplete="off" spellcheck="false"></label>
    <button>Show my machines</button>
  </form>
  ${sale && saleSection(sale, key)}
  <h2>A machine without a network</h2>
  <form method="post" enctype="multipart/form-data">
    <label>Choose the request that the product or <code>lic setup</code> has written <input type="file" name="file"></label>
    <label>Or paste its text <textarea name="request" rows="4" autocomplete="off" spellcheck="false"></textarea></label>
    <button>Get the license</button>
  </form>
</main>
</html>
`;
  return new Response(String(page), { status, headers: { 'content-type': 'text/html; charset=utf-8' } });
}

function downloadLink({ name, text }: NonNullable<PageState['download']>) {
  const url = `data:application/octet-stream;base64,${Buffer.from(text).toString('base64')}`;
  return html`<p><a download="${name}" href="${url}">Download ${name}</a></p>`;
}

function saleSection(sale: Sale, key: string) {
  const term = sale.paidUntil === null ? 'permanent' : `paid until ${sale.paidUntil}`;
  return html`<h2>${plain(sale.licensee)}</h2>
  <p>${sale.hasEnded ? 'This license has ended.' : `${sale.products}, ${term}.`}</p>
  ${sale.kind === 'servers' ? serverList(sale) : machineTable(sale, key)}`;
}

function serverList({ servers }: Sale) {
  if (servers.length === 0) return html`<p>No servers are set up yet. Run <code>lic setup</code> with this key.</p>`;
  const items = servers.map(({ address }) => html`<li>${plain(address)}</li>`);
  return html`<ol>${items}</ol><p>To replace a server, ask the vendor.</p>`;
}

function machineTable({ machines, places }: Sale, key: string) {
  const rows = machines.map(
    (one) => html`<tr><td>${plain(one.name)}</td><td>${one.activatedAt.slice(0, 10)}</td><td>${placeOf(one)}</td></tr>`,
  );
  const table = html`<form method="post">
    <input type="hidden" name="key" value="${key}">
    <table><tr><th>Machine</th><th>Activated</th><th>Place</th></tr>${rows}</table>
  </form>`;
  const taken = machines.filter(({ isReleased }) => !isReleased).length;
  return html`<p>Machines in use: ${taken} of ${places}.</p>${rows.length > 0 && table}`;
}

function placeOf({ id, name, isOffline, isReleased, heldUntil }: Sale['machines'][number]) {
  if (isReleased) return typeof heldUntil === 'string' ? `Released. Its file ends by ${heldUntil}.` : 'Released.';
  if (isOffline) return 'Offline. Only the vendor can release it.';
  return html`<button name="release" value="${id}" aria-label="Release ${plain(name)}">Release</button>`;
}

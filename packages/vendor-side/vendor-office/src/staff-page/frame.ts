import { visible } from '@lic/runtime/internal/text';
import { html, raw } from 'hono/html';
import { blankFormId, form } from './parts.ts';
import { policy, style } from './style.ts';
import type { Html, View, Visit } from './visit.ts';

const logo = html`<svg width="32" height="32" aria-hidden="true"><rect width="32" height="32" rx="8" fill="#2f56c9"/><path d="M16 9.5 9 21.5h14z" fill="none" stroke="#a9bdf7" stroke-width="1.5"/><g fill="#fff"><circle cx="16" cy="9.5" r="3.5"/><circle cx="9" cy="21.5" r="3"/><circle cx="23" cy="21.5" r="3"/></g></svg>`;

/**
 * Renders a view. Only a clerk who has signed in gets the menu and the search. The heading takes the focus, so that the
 * keyboard continues at the view's outcome or question, and not at the menu.
 */
export async function render(view: View, visit?: Visit): Promise<Response> {
  const { title, detail, actions, body, searched, status = 200 } = view;
  // A store that has failed may also hang.
  const waitingCount = visit !== undefined && status < 500 ? await waitingTotal(visit) : 0;
  const page = await html`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title} · lic office</title>
<link rel="icon" href="data:,">
<style>${raw(style)}</style>
${visit && [menu(title, visit, waitingCount), tools(searched, visit)]}
<main><div class="row">${visit === undefined && logo}<h1 tabindex="-1" autofocus>${title} ${detail}</h1>${actions}</div>${body}</main>
</html>
`;
  // Under the port's policy `no-referrer`, a browser would not name a form's origin.
  const headers = { 'content-security-policy': policy, 'referrer-policy': 'same-origin' };
  // A machine's name could reorder or hide the text around it. A field keeps its value, since it is posted again.
  const text = String(page)
    .replace(/(<input [^>]*>)|<?[^<]+/g, (part, field?: string) => field ?? visible(part))
    .replaceAll(blankFormId, (input) => input.replace('""', `"${visit?.newFormId()}"`));
  return new Response(text, { status, headers: { ...headers, 'content-type': 'text/html; charset=utf-8' } });
}

/** A failed count must not hide the view, which may show the outcome of a change. */
async function waitingTotal({ call }: Visit): Promise<number> {
  const count = await call('waitingCount', {}).catch(() => undefined);
  return count?.total ?? 0;
}

function menu(title: string, { may }: Visit, waitingCount: number): Html {
  const links = Object.entries({
    Overview: './',
    Customers: 'customers',
    Waiting: 'waiting',
    ...(may('sell') && { Sell: 'order?kind=sell' }),
  });
  const items = links.map(([name, url]) => {
    const current = name === title && html`aria-current="page"`;
    if (name !== 'Waiting' || waitingCount === 0) return html`<a href="${url}" ${current}>${name}</a>`;
    // The count describes the link, which keeps its name for those who use it by voice.
    return html`<a href="${url}" ${current} aria-describedby="waiting-count">${name} <span id="waiting-count" class="badge warning" aria-hidden="true">${waitingCount}</span></a>`;
  });
  return html`<nav aria-label="Views"><div class="row">${logo}<b>Office</b></div>${items}</nav>`;
}

function tools(searched: string | undefined, { clerk }: Visit): Html {
  const search = html`<input type="search" name="text" value="${searched}" required autocomplete="off" spellcheck="false"
    aria-label="Find a customer" placeholder="Name, e-mail address, key, machine or reference"><button>Find</button>`;
  return html`<header class="row"><search>${form('find', {}, search)}</search>
    ${form('sign-out', {}, html`<span><b>${clerk.name}</b> <small>${clerk.role}</small></span><button>Sign out</button>`)}</header>`;
}

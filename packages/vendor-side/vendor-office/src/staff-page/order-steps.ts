import { isLicError } from '@lic/interfaces';
import { html } from 'hono/html';
import { inWords } from '../causes/cause.ts';
import type { IssuePlan } from '../issuing/plan-issue.ts';
import { describePlan } from '../issuing/plan-text.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { orderForm } from './order-form.ts';
import { kindOf, orderIn } from './order-kinds.ts';
import { card, customerLink, day, form, notice, redirect, table, urlOf } from './parts.ts';
import { concernText } from './refusals.ts';
import type { Content, View, Visit } from './visit.ts';

/** Takes an order from its form to its preview, and on to the journal. A refusal leads back to the form. */
export function orderStep(visit: Visit): Promise<View | Response> {
  switch (visit.fields['step']) {
    case 'confirm':
      return confirm(visit);
    case 'preview':
      return preview(visit).catch((error: unknown) => orderForm({ ...visit, refusal: visit.refuse(error) }));
    default:
      return orderForm(visit);
  }
}

async function preview({ call, fields, refusal }: Visit): Promise<View> {
  const order = orderIn(fields);
  const { customer, licensee } = order;
  const { title } = kindOf(fields);
  const { issued } = await call('find', order);
  if (issued !== undefined) {
    const text = html`This order was already recorded on ${day(issued.entry.at)} and will not be recorded again. `;
    return { title, body: notice('info', [text, customerLink(customer, 'Show the customer.')]) };
  }

  const { plan, digest } = await call('plan', order);
  const isRenamed = fields['kind'] === 'rename' && typeof licensee === 'string';
  const renaming = isRenamed && changeRow('Licensee', (await call('customer', { customer })).record.licensee, licensee);
  const { concerns = [], causes } = plan;
  const warnings = [...(causes?.cautions ?? []).map((cause) => inWords(cause, 'page')), ...concerns.map(concernText)];
  const isRisky = concerns.length > 0;
  const buttons = html`<button class="${isRisky ? 'danger' : 'primary'}" name="step" value="confirm">Confirm${isRisky && ' despite the warnings'}</button>
    <button name="step" value="change">Change the order</button>`;
  const body = [
    refusal && notice('critical', `${refusal.message} This is the new plan.`),
    planCard(plan, renaming === false ? [] : [renaming]),
    causes?.notes.map((cause) => notice('info', html`<b>Note:</b> ${inWords(cause, 'page')}`)),
    warnings.map((warning) => notice('warning', html`<b>Warning:</b> ${warning}`)),
    form('order', { ...fields, step: undefined, digest }, buttons),
  ];
  const detail = html`<small>Preview: nothing is recorded yet.</small>`;
  return { title, detail, body, status: refusal?.status ?? 200 };
}

async function confirm(visit: Visit): Promise<View | Response> {
  const { call, fields, show } = visit;
  const order = { ...orderIn(fields), confirmed: fields['digest'] ?? '' };
  const { customer } = order;
  try {
    if (order.sale === true) {
      await call('sell', order);
      return await show('/key', { fields: { customer, done: 'sale' } });
    }
    const { entry } = await call('issue', order);
    return redirect(urlOf('customer', { customer, done: outcomeOf(entry) }));
  } catch (error) {
    const refusal = visit.refuse(error);
    if (!isLicError(error, 'OFFICE_CHANGED')) return show('/order', { fields: { ...fields, step: 'change' }, refusal });
    return show('/order', { fields: { ...fields, step: 'preview' }, refusal: { ...refusal, status: 409 } });
  }
}

/** Names the sentence that says how a recorded order reaches the customer. */
function outcomeOf({ holdings, isHosted, sale, servers }: LicenseEntry): string {
  if (holdings.length === 0) return isHosted === true ? 'cancel-hosted' : 'cancel';
  if (isHosted === true) return 'hosted';
  if (sale !== undefined) return sale.machines === undefined ? 'setup' : 'order';
  return servers.length === 0 ? 'seat' : 'file';
}

function changeRow(name: string, before: string | undefined, after: string): Content[] {
  return [name, before, before === after ? 'unchanged' : html`<b>${after}</b>`];
}

function planCard(plan: IssuePlan, firstRows: readonly Content[][]): Content {
  const text = describePlan(plan, 'page');
  if (text === undefined) return undefined;
  const [headings = [], ...servers] = text.servers;
  const rows = text.blocks.map(({ subjects, before, after }) => changeRow(subjects.join(', '), before, after));
  return card(
    text.title,
    text.relations.map((line) => html`<small>${line}</small>`),
    text.place === undefined ? table(headings, servers) : html`<p>${text.place}</p>`,
    table(['What', 'Before', 'After'], [...firstRows, ...rows]),
    text.rest && html`<p>${text.rest}</p>`,
  );
}

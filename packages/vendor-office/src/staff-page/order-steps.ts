import { isLicError } from '@lic/interfaces';
import { html } from 'hono/html';
import type { IssuePlan } from '../issuing/plan-issue.ts';
import { describePlan } from '../issuing/plan-text.ts';
import { customerView } from './customer-view.ts';
import { kindOf, orderForm, orderIn } from './order-form.ts';
import { card, customerLink, form, notice, redirect, table, urlOf } from './parts.ts';
import type { Content, View, Visit } from './visit.ts';

/** Takes an order from its form to its preview, and on to the journal. A refusal leads back to the form. */
export async function orderStep(visit: Visit): Promise<View | Response> {
  try {
    if (visit.fields['step'] === 'confirm') return await confirm(visit);
    return await (visit.fields['step'] === 'preview' ? preview(visit) : orderForm(visit));
  } catch (error) {
    const { status, message } = visit.refuse(error);
    return { ...(await orderForm(visit, notice('critical', message))), status };
  }
}

async function preview({ call, fields }: Visit, problem?: Content): Promise<View> {
  const [order, { title }] = [orderIn(fields), kindOf(fields)];
  const { issued } = await call('find', order);
  if (issued !== undefined) {
    const text = `This order was recorded at ${issued.entry.at}. Nothing new was recorded. `;
    return { title, body: notice('info', [text, customerLink(order.customer, 'Show the customer.')]) };
  }
  const { plan, digest } = await call('plan', order);
  const isRisky = plan.warnings.length > 0;
  const buttons = html`<button class="${isRisky ? 'danger' : 'primary'}" name="step" value="confirm">Confirm${isRisky && ' despite the warnings'}</button>
    <button name="step" value="change">Change the order</button>`;
  const body = [
    problem,
    planCard(plan),
    plan.notes.map((note) => notice('info', html`<b>Note:</b> ${note}`)),
    [...(plan.cautions ?? []), ...plan.warnings].map((warning) => notice('warning', html`<b>Warning:</b> ${warning}`)),
    form('order', { ...fields, step: undefined, digest }, buttons),
  ];
  return { title, detail: html`<small>Preview: nothing is recorded yet.</small>`, body };
}

async function confirm(visit: Visit): Promise<View | Response> {
  const { digest = '', email } = visit.fields;
  const order = { ...orderIn(visit.fields), confirmed: digest };
  try {
    if (order.sale === true) return await customerView(visit, (await visit.call('sell', { ...order, email })).key);
    const { entry } = await visit.call('issue', order);
    const done = order.cancel ? 'cancel' : entry.sale ? 'order' : 'file';
    return redirect(urlOf('customer', { customer: order.customer, done }));
  } catch (error) {
    if (!isLicError(error, 'OFFICE_CHANGED')) throw error;
    return { ...(await preview(visit, notice('critical', `${error.message} This is the new plan.`))), status: 409 };
  }
}

function planCard(plan: IssuePlan): Content {
  const text = describePlan(plan);
  if (text === undefined) return undefined;
  const [headings = [], ...servers] = text.servers;
  const rows = text.blocks.map(({ features, before, after }) => [
    features.join(', '),
    before,
    before === after ? 'unchanged' : html`<b>${after}</b>`,
  ]);
  return card(
    text.title,
    text.relations.map((line) => html`<small>${line}</small>`),
    text.place === undefined ? table(headings, servers) : html`<p>${text.place}</p>`,
    table(['Features', 'Before', 'After'], rows),
    text.rest && html`<p>${text.rest}</p>`,
  );
}

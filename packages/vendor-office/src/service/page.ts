import { type HttpExchange, LicError } from '@lic/interfaces';
import type { Activations } from '../sales/activations.ts';
import { activateRequestSchema } from '../sales/messages.ts';
import { serverCalls } from '../servers/messages.ts';
import type { ServerDesk } from '../servers/server-desk.ts';
import { checkBody, parseJson, readBody } from './body.ts';
import { type PageState, pageResponse } from './page-view.ts';
import type { Refusal } from './refusals.ts';

interface PageContext {
  readonly activations: Activations;
  readonly desk: ServerDesk;
  refuse(error: unknown): Refusal;
}

/** Answers a form of the customer's page. A refusal keeps the typed key, so that the customer can correct it. */
export async function answerForm(exchange: HttpExchange, context: PageContext): Promise<Response> {
  const { activations } = context;
  let key = '';
  try {
    const form = await readForm(exchange);
    if (!form.has('key')) return await pageResponse(await exchangeRequest(await requestIn(form), context));
    key = textIn(form, 'key');
    if (!form.has('release')) return await pageResponse({ key, sale: await activations.find(key) });
    const sale = await activations.release(key, textIn(form, 'release'));
    return await pageResponse({ key, sale, notice: 'The machine is released.' });
  } catch (error) {
    const { status, message } = context.refuse(error);
    return pageResponse({ key, problem: message }, status);
  }
}

async function readForm(exchange: HttpExchange): Promise<FormData> {
  const headers = { 'content-type': exchange.headers['content-type'] ?? '' };
  // oxlint-disable-next-line typescript/no-deprecated -- Its fault is that it buffers, and this body is limited.
  return new Response(await readBody(exchange), { headers }).formData().catch(() => {
    throw new LicError('REQUEST_INVALID', 'The request is not a form of this page.');
  });
}

function textIn(form: FormData, name: string): string {
  const value = form.get(name);
  return typeof value === 'string' ? value.trim() : '';
}

async function requestIn(form: FormData): Promise<unknown> {
  const [file, text] = [form.get('file'), textIn(form, 'request')];
  if (file instanceof Blob && file.size > 0) return parseJson(new Uint8Array(await file.arrayBuffer()));
  if (text === '') throw new LicError('REQUEST_INVALID', "Choose the request's file, or paste its text.");
  return parseJson(text);
}

async function exchangeRequest(request: unknown, { activations, desk }: PageContext): Promise<PageState> {
  if (request instanceof Object && 'licSetup' in request) {
    const answer = await desk.register(checkBody(serverCalls.register.body, request));
    const download = { name: 'lic-answer.json', text: `${JSON.stringify(answer)}\n` };
    return { notice: answer.message, ...(answer.issued !== undefined && { download }) };
  }
  const { license, licenseId } = await activations.activateOffline(checkBody(activateRequestSchema, request));
  const notice = 'The license is ready. Take the file to the machine, and install it in the product.';
  return { notice, download: { name: `${licenseId}.lic`, text: license } };
}

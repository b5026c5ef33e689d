import type { IncomingMessage } from 'node:http';
import type { SecureContext } from 'node:tls';
import type { WebhookFormatName } from '@lic/common/src/config/alerts-config.ts';
import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import type { Resolver } from '@lic/runtime/internal/name-lookup';
import type { Alert } from '@lic/server-app';
import { connectTo, retryAfterMs, sendRequest } from '@lic/sockets/internal';
import { type LookupBounds, resolverFor } from './receiver-names.ts';
import { readAnswer, secretsOf, shownAnswer } from './webhook-answer.ts';
import { webhookFormats } from './webhook-formats.ts';

/** Where alerts are posted. */
export interface Webhook {
  readonly url: URL;
  readonly format: WebhookFormatName;
  readonly token: string | undefined;
  readonly routingKey: string | undefined;
  readonly trust: { readonly secureContext?: SecureContext };
}

/** Posts an alert as JSON. Any status but 2xx is a failure: following a redirect would send the token elsewhere. */
export async function postAlert(
  webhook: Webhook,
  alert: Alert,
  signal: AbortSignal,
  lookup?: LookupBounds,
): Promise<void> {
  const { bodies, failure } = webhookFormats[webhook.format];
  for (const body of bodies(alert, webhook.routingKey)) {
    const response = await post(webhook, body, { signal, lookup: resolverFor(signal, lookup) });
    const { statusCode = 0 } = response;
    const isSuccess = statusCode >= 200 && statusCode < 300;
    const text = isSuccess && failure === undefined ? '' : await readAnswer(response, runtime);
    response.destroy();
    if (!isSuccess || failure?.test(text)) throw refusal(webhook, response, text);
  }
}

async function post(
  { url, format, token, trust }: Webhook,
  body: object,
  { signal, lookup }: { readonly signal: AbortSignal; readonly lookup: Resolver },
): Promise<IncomingMessage> {
  const headers = {
    'content-type': 'application/json',
    ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
  };
  const target = new URL(url);
  if (target.pathname === '/') target.pathname = webhookFormats[format].path ?? '/';
  const socket = await connectTo(target, { signal, tcp: { lookup }, tls: trust });
  return sendRequest(socket, target, { method: 'POST', headers, body: JSON.stringify(body), signal });
}

function refusal({ url, format, token, routingKey }: Webhook, response: IncomingMessage, text: string): LicError {
  const { statusCode, statusMessage = '', headers } = response;
  const secrets = secretsOf(url, [token, routingKey]);
  const [status, body] = [`${statusCode} ${statusMessage}`, text].map((words) => shownAnswer(words, secrets));
  const askedMs = retryAfterMs(headers, runtime.now());
  const message = [
    body === '' ? `It answered ${status}.` : `It answered ${status}: ${body}`,
    ...(askedMs ? [`(The receiver requested a retry after ${Math.ceil(askedMs / 1_000)} s.)`] : []),
    ...(statusCode === 400 && format === 'json' ? ['(The webhook may need a `format`.)'] : []),
  ];
  // A rate limit passes, even if the receiver does not say when.
  const details = { retryAfterMs: askedMs ?? (statusCode === 429 ? 0 : undefined) };
  return new LicError('REFUSED', message.join(' '), { details });
}

import { type AlertsConfig, webhookUrlSchema } from '@lic/common/src/config/alerts-config.ts';
import { readSecret, readTrust } from '@lic/common/src/config/read-credentials.ts';
import { sha256Hex } from '@lic/core';
import { LicError } from '@lic/interfaces';
import type { AlertChannel, AlertOptions } from '@lic/server-app';
import { mailAlert } from './email.ts';
import { postAlert, type Webhook } from './webhook.ts';
import { webhookFormats } from './webhook-formats.ts';

type Trust = Webhook['trust'];

/** Creates the alert channels of a configuration, and reads their secrets. Throws `CONFIG_INVALID`. */
export async function readAlerts(config: AlertsConfig): Promise<AlertOptions> {
  const { ca, after, ignore, poolFullFor, poolNearlyFullPercent, denials } = config;
  const trust = await readTrust('alerts.ca', ca);
  return {
    channels: [...(await webhookChannels(config, trust)), ...(await mailChannels(config, trust))],
    afterMs: after,
    ignore,
    poolFullMs: poolFullFor,
    poolNearlyFullPercent,
    denials: { count: denials.count, withinMs: denials.within },
  };
}

function webhookChannels({ webhooks }: AlertsConfig, trust: Trust): Promise<readonly AlertChannel[]> {
  return Promise.all(
    webhooks.map(async (webhook, at): Promise<AlertChannel> => {
      const { format, tokenFile, routingKeyFile, severity } = webhook;
      const url = await urlOf(webhook, `alerts.webhooks[${at}].urlFile`);
      const token = tokenFile && (await readSecret(`alerts.webhooks[${at}].tokenFile`, tokenFile));
      const routingKey = routingKeyFile && (await readSecret(`alerts.webhooks[${at}].routingKeyFile`, routingKeyFile));
      const { keeps } = webhookFormats[format];
      // The path of a webhook is often its secret.
      const name = `webhook ${at + 1} (${url.host})`;
      return {
        // All of PagerDuty's services have the same URL.
        id: idOf(format === 'json' ? url.href : JSON.stringify([url.href, format, routingKey])),
        name,
        severity,
        ...(keeps && { keeps }),
        send: (alert, signal, lookup) => postAlert({ url, format, token, routingKey, trust }, alert, signal, lookup),
      };
    }),
  );
}

async function urlOf({ url, urlFile }: AlertsConfig['webhooks'][number], key: string): Promise<URL> {
  const text = urlFile === undefined ? url : await readSecret(key, urlFile);
  const parsed = webhookUrlSchema.safeParse(text);
  if (parsed.success) return new URL(parsed.data);
  // The text is not quoted, since it may be a secret with a typo.
  throw new LicError(
    'CONFIG_INVALID',
    `${key}: ${urlFile} does not contain a URL that begins with https:// or http://.`,
  );
}

/** One channel per address, so that a refused address is retried on its own. */
async function mailChannels({ email }: AlertsConfig, trust: Trust): Promise<readonly AlertChannel[]> {
  if (email === undefined) return [];
  const { from, ehlo, starttls, username: user, passwordFile, severity } = email;
  const auth =
    user && passwordFile ? { user, pass: await readSecret('alerts.email.passwordFile', passwordFile) } : undefined;
  const settings = { server: new URL(email.server), from, ehlo, starttls, auth, trust };
  return email.to.map((to) => ({
    id: idOf(to),
    name: to,
    severity,
    send: (alert, signal, lookup) => mailAlert({ ...settings, to }, alert, signal, lookup),
  }));
}

const idOf = (receiver: string): string => sha256Hex(receiver).slice(0, 16);

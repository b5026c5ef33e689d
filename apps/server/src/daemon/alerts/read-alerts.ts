import { X509Certificate } from 'node:crypto';
import { createSecureContext, rootCertificates } from 'node:tls';
import { sha256Hex } from '@lic/core';
import { LicError } from '@lic/interfaces';
import type { AlertChannel, AlertOptions } from '@lic/server-app';
import type { AlertsConfig } from '../../config/alerts-config.ts';
import { asConfigError } from '../../config/as-config-error.ts';
import { fileKinds } from '../../files/file-kinds.ts';
import { readText } from '../../files/read-file.ts';
import { mailAlert } from './email.ts';
import { postAlert, type Webhook } from './webhook.ts';
import { webhookFormats } from './webhook-formats.ts';

type Trust = Webhook['trust'];

/** Creates the alert channels of a configuration, and reads their secrets. Throws `CONFIG_INVALID`. */
export async function readAlerts(config: AlertsConfig): Promise<AlertOptions> {
  const { ca, after, ignore, poolFullFor, denials } = config;
  const trust = ca === undefined ? {} : await asConfigError('alerts.ca', ca, 'certificates in PEM', readTrust(ca));
  return {
    channels: [...(await webhookChannels(config, trust)), ...(await mailChannels(config, trust))],
    afterMs: after,
    ignore,
    poolFullMs: poolFullFor,
    denials: { count: denials.count, withinMs: denials.within },
  };
}

function webhookChannels({ webhooks }: AlertsConfig, trust: Trust): Promise<readonly AlertChannel[]> {
  return Promise.all(
    webhooks.map(async ({ url: text, format, tokenFile, routingKeyFile, severity }, at): Promise<AlertChannel> => {
      const url = new URL(text);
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
        send: (alert, signal) => postAlert({ url, format, token, routingKey, trust }, alert, signal),
      };
    }),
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
    send: (alert, signal) => mailAlert({ ...settings, to }, alert, signal),
  }));
}

const idOf = (receiver: string): string => sha256Hex(receiver).slice(0, 16);

/** Reads the file that the configuration key `key` names. Throws `CONFIG_INVALID`. */
export function readSecret(key: string, path: string): Promise<string> {
  const reading = readText(path, fileKinds.password).then((text) => {
    if (/^.+$/.test(text.trimEnd())) return text.trimEnd();
    throw new LicError('CONFIG_INVALID', 'it is empty, or has several lines');
  });
  return asConfigError(key, path, 'a file with one line', reading);
}

async function readTrust(path: string): Promise<Trust> {
  const pem = await readText(path, fileKinds.certificates);
  // Throws if the file has no certificate. `createSecureContext` would silently ignore that.
  void new X509Certificate(pem);
  return { secureContext: createSecureContext({ ca: [...rootCertificates, pem] }) };
}

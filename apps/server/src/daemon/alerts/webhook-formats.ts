import type { WebhookFormatName } from '@lic/common/src/config/alerts-config.ts';
import { noticeText } from '@lic/protocol/internal';
import type { Alert, AlertChannel } from '@lic/server-app';
import { fit, headline } from './alert-texts.ts';
import { googleChatMessage, slackMessage, teamsMessage } from './chat-messages.ts';

/** What one kind of receiver expects. */
export interface WebhookFormat {
  /** The JSON bodies for an alert. Each is posted in a request of its own. */
  readonly bodies: (alert: Alert, routingKey: string | undefined) => readonly object[];
  readonly keeps?: NonNullable<AlertChannel['keeps']>;
  /** The path for a URL that has none. */
  readonly path?: string;
  /** Matches the body of an answer that reports a failure despite its 2xx status. */
  readonly failure?: RegExp;
}

/** The values of a webhook's `format`. */
export const webhookFormats: Readonly<Record<WebhookFormatName, WebhookFormat>> = {
  json: { bodies: (alert) => [{ text: chatText(alert), alert }] },
  slack: { bodies: (alert) => [slackMessage(alert)] },
  teams: { bodies: (alert) => [teamsMessage(alert)], failure: /returned HTTP error|delivery failed/i },
  'google-chat': { bodies: (alert) => [googleChatMessage(alert)] },
  pagerduty: { bodies: pagerDutyEvents, keeps: 'until-resolved', path: '/v2/enqueue' },
  alertmanager: { bodies: (alert) => [[alertmanagerAlert(alert)]], keeps: 'while-repeated', path: '/api/v2/alerts' },
};

/** Chat services display the field `text`, and interpret angle brackets as mentions and links. */
function chatText(alert: Alert): string {
  const text = alert.state === 'firing' ? `${headline(alert)}\n${alert.advice}` : headline(alert);
  return text.replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

/** PagerDuty's limit for a summary, and our own limits for the other fields. */
const charsMax = { summary: 1_024, name: 255, text: 10_000 } as const;

/** The fields that have a value, each as one line of limited length. */
function fitAll(fields: Record<string, string | undefined>, lengthMax: number): Record<string, string> {
  return Object.fromEntries(
    Object.entries(fields).flatMap(([name, value]) => (value ? [[name, fit(value, lengthMax)]] : [])),
  );
}

/** Events API v2. A test resolves itself, so that it leaves no incident open. */
function pagerDutyEvents(alert: Alert, routingKey: string | undefined): readonly object[] {
  const { id, state, code, severity, server, feature, advice, since, sender, vendor, licensee } = alert;
  // A trigger with the key of an open alert only adds to its log, so a higher severity needs a key of its own.
  const keys = { routing_key: routingKey, dedup_key: `lic-${id}-${severity}` };
  const payload = {
    summary: fit(headline(alert), charsMax.summary),
    severity,
    timestamp: since,
    ...fitAll({ source: server ?? sender, component: feature, group: vendor, class: code }, charsMax.name),
    custom_details: fitAll({ text: noticeText(alert), advice, licensee, sender }, charsMax.text),
  };
  return [
    ...(state === 'resolved' ? [] : [{ ...keys, event_action: 'trigger', client: 'lic', payload }]),
    ...(state === 'firing' ? [] : [{ ...keys, event_action: 'resolve' }]),
  ];
}

/** API v2. The labels identify the alert, so they have nothing that changes in a failover. */
function alertmanagerAlert(alert: Alert): object {
  const { id, code, severity, server, feature, advice, since, until, expires, sender, vendor, licensee } = alert;
  return {
    labels: fitAll({ alertname: code, service: 'lic', severity, vendor, server, feature, id }, charsMax.name),
    annotations: fitAll({ summary: noticeText(alert), description: advice, licensee, sender }, charsMax.text),
    startsAt: since,
    endsAt: until ?? expires,
  };
}

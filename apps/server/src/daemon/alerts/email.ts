import { once } from 'node:events';
import { connect, isIPv6 } from 'node:net';
import { hostname } from 'node:os';
import type { SecureContext } from 'node:tls';
import { domainToASCII } from 'node:url';
import { isLoopback } from '@lic/runtime/internal/addresses';
import type { Alert } from '@lic/server-app';
import { mailBody, mailSubject } from './alert-texts.ts';
import { type LookupBounds, resolverFor } from './receiver-names.ts';

/** One e-mail recipient, with the settings of the mail server. */
export interface Mailbox {
  readonly server: URL;
  readonly from: string;
  readonly to: string;
  /** The name in the greeting. Undefined stands for {@link greetingName}. */
  readonly ehlo: string | undefined;
  /** Undefined requires STARTTLS unless the mail server is on loopback. */
  readonly starttls: boolean | undefined;
  readonly auth: { readonly user: string; readonly pass: string } | undefined;
  readonly trust: { readonly secureContext?: SecureContext };
}

/**
 * The argument of `EHLO`: the machine's full name or else its address, as in RFC 5321, section 4.1.4. Relays refuse a
 * name without a domain, `localhost` and loopback addresses, so the last resort is a name in the domain of `from`.
 */
export function greetingName(machine: string, localAddress: string, from: string): string {
  const name = machine.toLowerCase().replace(/\.$/, '');
  const isFull = /^(?:[a-z\d][a-z\d-]*\.)+[a-z][a-z\d-]*$/.test(name);
  if (isFull && !/^localhost\.|\.(?:local|localdomain)$/.test(name)) return name;
  const address = localAddress.replace(/^::ffff:(?=.*\.)|%.*$/, '');
  if (!isLoopback(address)) return isIPv6(address) ? `[IPv6:${address}]` : `[${address}]`;
  const label = /^(?!localhost\b)[a-z\d](?:[a-z\d-]*[a-z\d])?/.exec(name)?.[0] ?? 'lic';
  return `${label}.${domainToASCII(from.slice(from.indexOf('@') + 1)) || 'invalid'}`;
}

/** Sends an alert as e-mail. Resolves once the mail server has accepted it. */
export async function mailAlert(
  mailbox: Mailbox,
  alert: Alert,
  signal: AbortSignal,
  lookup?: LookupBounds,
): Promise<void> {
  const { createTransport } = await import('nodemailer');
  const { server, from, to, auth, trust } = mailbox;
  const secure = server.protocol === 'smtps:';
  const host = server.hostname.replace(/^\[(.*)\]$/, '$1');
  const port = Number(server.port || (secure ? 465 : 25));
  const requireTLS = mailbox.starttls ?? !isLoopback(host);
  // The socket is created here, since nodemailer accepts no `AbortSignal`.
  const connection = connect({ host, port, signal, lookup: resolverFor(signal, lookup) });
  const failed = new Promise<never>((_, reject) => connection.on('error', reject));
  try {
    await Promise.race([once(connection, 'connect'), failed]);
    const transport = createTransport({
      connection,
      name: mailbox.ehlo ?? greetingName(hostname(), connection.localAddress ?? '127.0.0.1', from),
      host,
      port,
      secure,
      requireTLS,
      ignoreTLS: !requireTLS,
      tls: { ...trust },
      ...(auth && { auth }),
    });
    const messageId = (state: Alert['state']): string =>
      `<${alert.id}.${alert.severity}.${state}@${from.split('@')[1]}>`;
    const sent = transport.sendMail({
      from,
      to,
      subject: mailSubject(alert),
      text: mailBody(alert),
      messageId: messageId(alert.state),
      ...(alert.state === 'resolved' ? { inReplyTo: messageId('firing'), references: messageId('firing') } : {}),
      // RFC 3834: no automatic replies.
      headers: { 'Auto-Submitted': 'auto-generated' },
    });
    await Promise.race([sent, failed]);
  } finally {
    connection.destroy();
  }
}

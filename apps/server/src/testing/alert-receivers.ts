import { once } from 'node:events';
import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type RequestListener,
  type ServerResponse,
} from 'node:http';
import { createServer as createTlsServer, type ServerOptions } from 'node:https';
import type { Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { parseServerConfig } from '@lic/common/src/config/server-config.ts';
import type { Alert } from '@lic/server-app';
import { SMTPServer, type SMTPServerOptions } from 'smtp-server';
import { readAlerts } from '../daemon/alerts/read-alerts.ts';

export const sampleAlert: Alert = {
  id: 'a1',
  state: 'firing',
  code: 'SERVER_LOST',
  severity: 'warning',
  text: 'Lost.',
  advice: 'Start it.',
  since: '2027-03-01T08:14:02.311Z',
  sender: 'lic1',
  vendor: 'acme',
  licensee: 'Example GmbH',
};

/** The channels of a configuration at `path` that has this key `alerts`. */
export async function channelsOf(alerts: object, path: string) {
  const least = { license: 'a', vendorKey: 'b', identity: 'c', data: 'd', listen: ['tcp://127.0.0.1:0'] };
  return (await readAlerts(parseServerConfig(JSON.stringify({ ...least, alerts }), path).alerts)).channels;
}

async function listenOnLoopback(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = server.address();
  return `127.0.0.1:${typeof address === 'object' ? address?.port : ''}`;
}

/** An HTTP server on loopback that calls `answer` with each whole request. */
export async function startHttpServer(
  answer: (body: string, request: IncomingMessage, response: ServerResponse) => void,
  tls?: ServerOptions,
) {
  const listener: RequestListener = (request, response) =>
    void text(request).then((body) => answer(body, request, response));
  const server = tls === undefined ? createServer(listener) : createTlsServer(tls, listener);
  const origin = `${tls === undefined ? 'http' : 'https'}://${await listenOnLoopback(server)}`;
  return { origin, [Symbol.dispose]: () => server.close().closeAllConnections() };
}

/** An HTTP server that keeps the alerts which it has taken. `statuses` are its next answers; after them it answers 204. */
export async function startWebhook(tls?: ServerOptions) {
  const posts: { text: string; alert: Alert; headers: IncomingHttpHeaders }[] = [];
  const statuses: (number | 'silence')[] = [];
  const server = await startHttpServer((body, { headers }, response) => {
    const status = statuses.shift() ?? 204;
    if (status === 204) posts.push({ ...JSON.parse(body), headers });
    if (status !== 'silence') response.writeHead(status, { location: '/elsewhere' }).end();
  }, tls);
  return { ...server, url: `${server.origin}/hooks/secret-path`, posts, statuses };
}

/** An SMTP server that keeps its mail, with long lines joined again. It refuses each address in `refused` once. */
export async function startMailServer(options: SMTPServerOptions = {}) {
  const mails: { text: string; to: string; isSecure: boolean; ehlo: string }[] = [];
  const refused = new Set<string>();
  const smtp = new SMTPServer({
    disabledCommands: options.key === undefined ? ['STARTTLS'] : [],
    authOptional: true,
    disableReverseLookup: true,
    closeTimeout: 1,
    onRcptTo: ({ address }, _session, done) => done(refused.delete(address) ? new Error('Mailbox is busy') : null),
    onData: (stream, { envelope, secure, hostNameAppearsAs: ehlo }, done) => {
      const to = envelope.rcptTo.map(({ address }) => address).join();
      void text(stream).then((raw) => {
        mails.push({ text: raw.replaceAll(/=\r\n|\r\n(?= )/g, ''), to, isSecure: secure, ehlo });
        done();
      });
    },
    ...options,
  });
  // A client that refuses the certificate ends its connection.
  smtp.on('error', () => {});
  const url = `${options.secure === true ? 'smtps' : 'smtp'}://${await listenOnLoopback(smtp.server)}`;
  return { url, mails, refused, [Symbol.dispose]: () => smtp.close() };
}

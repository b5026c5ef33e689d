import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type RequestListener } from 'node:http';
import { createServer as createTlsServer, type ServerOptions } from 'node:https';
import type { Server } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Alert } from '@lic/server-app';
import { SMTPServer, type SMTPServerOptions } from 'smtp-server';

async function listenOnLoopback(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = server.address();
  return `127.0.0.1:${typeof address === 'object' ? address?.port : ''}`;
}

/** An HTTP server that keeps the alerts which it has taken. `statuses` are its next answers; after them it answers 204. */
export async function startWebhook(tls?: ServerOptions) {
  const posts: { text: string; alert: Alert; headers: IncomingHttpHeaders }[] = [];
  const statuses: (number | 'silence')[] = [];
  const answer: RequestListener = (request, response) => {
    void text(request).then((body) => {
      const status = statuses.shift() ?? 204;
      if (status === 204) posts.push({ ...JSON.parse(body), headers: request.headers });
      if (status !== 'silence') response.writeHead(status, { location: '/elsewhere' }).end();
    });
  };
  const server = tls === undefined ? createServer(answer) : createTlsServer(tls, answer);
  const url = `${tls === undefined ? 'http' : 'https'}://${await listenOnLoopback(server)}/hooks/secret-path`;
  return { url, posts, statuses, [Symbol.dispose]: () => server.close().closeAllConnections() };
}

/** An SMTP server that keeps its mail, with long lines joined again. It refuses each address in `refused` once. */
export async function startMailServer(options: SMTPServerOptions = {}) {
  const mails: { text: string; to: string; isSecure: boolean }[] = [];
  const refused = new Set<string>();
  const smtp = new SMTPServer({
    disabledCommands: options.key === undefined ? ['STARTTLS'] : [],
    authOptional: true,
    disableReverseLookup: true,
    closeTimeout: 1,
    onRcptTo: ({ address }, _session, done) => done(refused.delete(address) ? new Error('Mailbox is busy') : null),
    onData: (stream, { envelope, secure }, done) => {
      const to = envelope.rcptTo.map(({ address }) => address).join();
      void text(stream).then((raw) => {
        mails.push({ text: raw.replaceAll(/=\r\n|\r\n(?= )/g, ''), to, isSecure: secure });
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

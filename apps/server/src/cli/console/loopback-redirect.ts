import { once } from 'node:events';
import { createServer } from 'node:http';
import { errorCode, LicError } from '@lic/interfaces';

/** A port of this machine that waits for the identity provider's redirect (RFC 8252, section 7.3). */
export interface LoopbackRedirect extends Disposable {
  /** The redirect URI, with its port. */
  readonly uri: string;
  /** Resolves to the query of the first redirect that has the expected state. */
  readonly query: Promise<string>;
}

/** Listens at a loopback URL, on a free port unless it names one. Rejects with `LISTEN_FAILED`. */
export async function listenForRedirect(loopbackUrl: string, state: string): Promise<LoopbackRedirect> {
  const url = new URL(loopbackUrl);
  const server = createServer();
  const query = new Promise<string>((resolve) => {
    server.on('request', ({ url: target = '' }, response) => {
      const parameters = new URLSearchParams(/\?(.*)/.exec(target)?.[1]);
      const isExpected = parameters.get('state') === state;
      response.writeHead(isExpected ? 200 : 404, { 'content-type': 'text/plain; charset=utf-8', connection: 'close' });
      if (isExpected)
        response.end('You can close this tab. The result is shown in your terminal.', () =>
          resolve(String(parameters)),
        );
      else response.end('This request does not match the sign-in started by `lic login`.');
    });
  });
  server.listen(Number(url.port), url.hostname === 'localhost' ? '127.0.0.1' : url.hostname.replaceAll(/[[\]]/g, ''));
  await once(server, 'listening').catch((cause: unknown) => {
    const message = `lic login can't listen on ${url.host} (${errorCode(cause)}). Stop the program that is using that port, or use --device.`;
    throw new LicError('LISTEN_FAILED', message, { cause });
  });
  const bound = server.address();
  if (typeof bound === 'object' && bound !== null) url.port = String(bound.port);
  return { uri: url.href, query, [Symbol.dispose]: () => server.close().closeAllConnections() };
}

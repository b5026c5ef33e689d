// An npm registry for tests. It refuses lic's own names, and gets all others from the machine's configured registry.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { outputOf } from '@lic/support/shell';

interface RecordingRegistry {
  readonly url: string;
  /** The paths of the requests for `lic` and `@lic/*`. They never leave this process. */
  readonly refused: string[];
  readonly forwarded: string[];
  stop(): Promise<void>;
}

interface Answer {
  readonly status: number;
  readonly body: string | Uint8Array;
}

export async function startRecordingRegistry(): Promise<RecordingRegistry> {
  const upstream = (await outputOf(['npm', 'config', 'get', 'registry'])).trim().replace(/\/$/, '');
  const refused: string[] = [];
  const forwarded: string[] = [];
  const answers = new Map<string, Promise<Answer>>();

  async function download(path: string): Promise<Answer> {
    const response = await fetch(upstream + path);
    const { status } = response;
    if (path.endsWith('.tgz')) return { status, body: new Uint8Array(await response.arrayBuffer()) };
    // Metadata has the addresses of the tarballs, which must lead here too.
    return { status, body: (await response.text()).replaceAll(upstream, url) };
  }

  async function answer(path: string): Promise<Answer> {
    const decoded = decodeURIComponent(path);
    if (/^\/@?lic(\/|$)/.test(decoded)) {
      refused.push(decoded);
      return { status: 404, body: '{}' };
    }
    forwarded.push(decoded);
    const pending = answers.get(path) ?? download(path);
    answers.set(path, pending);
    return pending;
  }

  const server = createServer((request, response) => {
    const path = request.url ?? '/';
    const headers = { 'content-type': path.endsWith('.tgz') ? 'application/octet-stream' : 'application/json' };
    answer(path).then(
      ({ status, body }) => response.writeHead(status, headers).end(body),
      (error) => response.writeHead(502).end(String(error)),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, refused, forwarded, stop: () => server[Symbol.asyncDispose]() };
}

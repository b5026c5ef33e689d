import { Duplex } from 'node:stream';
import { serviceDialers } from '@lic/client/internal/testing';
import type { HttpExchange, HttpHandler, Runtime } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import type { Uplink } from './internet.ts';

export const officeUrl = 'https://keys.acme.test';

const latencyMs = 20;

/** Leads the HTTP requests of the process with this runtime to `handle`, as bytes on virtual time. */
export function wireToOffice(runtime: Runtime, uplink: () => Uplink, handle: HttpHandler): void {
  const travel = (): Promise<void> => sleep(runtime, latencyMs);
  serviceDialers.set(runtime, async (signal) => {
    const way = uplink();
    await travel();
    if (way === 'loginPage') throw certificateError();
    if (way !== 'working') await untilAborted(signal);
    signal.throwIfAborted();
    const socket = new Duplex({
      read: () => {},
      write(chunk: Buffer, _encoding, done) {
        received += chunk.toString();
        const exchange = exchangeOf(received, signal, (bytes) => void travel().then(() => answer(bytes)));
        if (exchange !== undefined && chunk.length > 0) handle(exchange);
        done();
      },
    });
    let received = '';
    const answer = (bytes: Buffer): void => {
      socket.push(bytes);
      socket.push(null);
    };
    signal.addEventListener('abort', () => socket.destroy());
    return socket;
  });
}

function certificateError(): Error {
  return Object.assign(new Error('self-signed certificate'), { code: 'DEPTH_ZERO_SELF_SIGNED_CERT' });
}

function untilAborted(signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  return new Promise((resolve) => signal.addEventListener('abort', () => resolve()));
}

/** Parses a request. The result is undefined until the request is complete. */
function exchangeOf(text: string, signal: AbortSignal, send: (answer: Buffer) => void): HttpExchange | undefined {
  const [head = '', body = ''] = text.split('\r\n\r\n');
  const [requestLine = '', ...headerLines] = head.split('\r\n');
  const [method = '', target = ''] = requestLine.split(' ');
  const headers: Record<string, string> = {};
  for (const [name = '', value = ''] of headerLines.map((line) => line.split(': ')))
    headers[name.toLowerCase()] = value;
  if (Buffer.byteLength(body) !== Number(headers['content-length'])) return undefined;

  const pieces: Uint8Array[] = [];
  return {
    method,
    target,
    headers,
    signal,
    address: '192.0.2.1',
    isEncrypted: true,
    readBody: async () => Buffer.from(body),
    begin(status, answered) {
      const lines = Object.entries(answered).map(([name, value]) => `${name}: ${value}\r\n`);
      pieces.push(Buffer.from(`HTTP/1.1 ${status} \r\n${lines.join('')}\r\n`));
    },
    write: async (bytes) => void pieces.push(bytes),
    end: () => send(Buffer.concat(pieces)),
    abort: () => send(Buffer.alloc(0)),
  };
}

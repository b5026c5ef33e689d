import dns from 'node:dns';
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { errorCode, errorMessage, type Runtime } from '@lic/interfaces';
import { runtime as platformRuntime } from '@lic/runtime';
import { createVirtualWorld } from '@lic/testkit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { post } from './post.ts';
import type { VendorRequest } from './vendor-request.ts';

type Answer = (response: ServerResponse) => void;

const status =
  (code: number, headers: Record<string, string> = {}, body = ''): Answer =>
  (response) =>
    response.writeHead(code, headers).end(body);

const requestMsMax = 30_000;

/** A service on loopback that gives these answers and then succeeds, and a client whose pauses take no time. */
async function service(answers: Answer[]) {
  const server = createServer((request, response) => {
    request.resume().on('end', () => (answers.shift() ?? status(200, {}, 'record'))(response));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const pauses: number[] = [];
  const world = createVirtualWorld({ seed: 1 });
  const thread = world.runtime('desk');
  let isPauseNext = false;
  const runtime: Runtime = {
    ...platformRuntime,
    monotonic: () => thread.monotonic(),
    // Only a pause has a random length.
    random(bytes) {
      isPauseNext = true;
      return new Uint8Array(bytes).fill(128);
    },
    setTimer(ms, run) {
      if (!isPauseNext) return thread.setTimer(ms, run);
      isPauseNext = false;
      pauses.push(ms);
      return platformRuntime.setTimer(0, () => void world.run({ forMs: ms }).then(run));
    },
  };
  /** Blocks the client's thread, and then runs the timers that have become due. */
  const block = (ms: number): Promise<unknown> => {
    thread.work(ms);
    return world.run({ forMs: ms + 1 });
  };
  const { port } = server.address() as AddressInfo;
  const request = { url: `http://127.0.0.1:${port}`, path: '/v1/activate', body: {}, runtime, repeats: {} };
  const ask = (more: Partial<VendorRequest> = {}) => {
    isPauseNext = false;
    return post({ ...request, ...more });
  };
  return { server, port, pauses, runtime, ask, block };
}

test.for<[string, Answer]>([
  ['status 429', status(429)],
  ['status 502', status(502)],
  ['status 503', status(503, {}, '{"error":{"code":"ACTIVATION_UNAVAILABLE","message":"Later."}}')],
  ['status 504', status(504, { 'Retry-After': 'Fri, 01 Jan 2100 00:00:00 GMT' })],
  ['a reset', (response) => response.socket?.resetAndDestroy()],
  ['a close without an answer', (response) => response.socket?.end()],
  ['half an answer', (response) => response.socket?.end('HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nrec')],
])('a request is repeated after %s', async ([, answer]) => {
  const { ask, pauses } = await service([answer]);
  expect(await ask()).toBe('record');
  expect(pauses).toHaveLength(1);
});

test.for<[string, Answer, string]>([
  ['status 500', status(500), 'ACTIVATION_UNAVAILABLE'],
  ['a redirect', status(302, { Location: '/login' }), 'ACTIVATION_UNAVAILABLE'],
  ['a refusal', status(503, {}, '{"error":{"code":"NEEDS_CLERK","message":"No."}}'), 'NEEDS_CLERK'],
  ['a Retry-After beyond its time', status(503, { 'Retry-After': '11' }), 'ACTIVATION_UNAVAILABLE'],
])('a request fails immediately after %s', async ([, answer, code]) => {
  const { ask, pauses } = await service([answer]);
  expect(await ask().catch(errorCode)).toBe(code);
  expect(pauses).toEqual([]);
});

test('neither a timeout nor a request without the option is repeated', async () => {
  const { ask } = await service([status(502), () => {}]);
  await expect(ask({ repeats: undefined })).rejects.toThrow('status 502');
  const limits = { requestMsMax: 1, answerBytesMax: 100 };
  await expect(ask({ limits, runtime: platformRuntime })).rejects.toThrow('no response within');
});

test('the pauses double up to a limit, and the last error is reported', async () => {
  const { ask, pauses } = await service([...Array<Answer>(6).fill(status(502)), status(504)]);
  await expect(ask()).rejects.toThrow('status 504');
  expect(pauses).toEqual([250, 500, 1000, 2000, 2000, 2000].map((ms) => ms * 1.125));
});

test('Retry-After lengthens a pause', async () => {
  const { ask, pauses } = await service([status(503, { 'Retry-After': '3' })]);
  await ask();
  expect(pauses).toEqual([3000]);
});

test('a refused connection is repeated only on request', async () => {
  const { ask, pauses, server } = await service([]);
  await once(server.close(), 'close');
  await expect(ask()).rejects.toThrow('ECONNREFUSED');
  expect(pauses).toEqual([]);
  await expect(ask({ repeats: { withinMs: 1000, afterRefusedConnection: true } })).rejects.toThrow('ECONNREFUSED');
  expect(pauses).toHaveLength(2);
});

test('the signal cuts a pause short', async () => {
  const { ask, runtime } = await service([status(502)]);
  const abort = new AbortController();
  const random: Runtime['random'] = (bytes) => {
    queueMicrotask(() => abort.abort(new Error('cancelled')));
    return new Uint8Array(bytes);
  };
  await expect(ask({ runtime: { ...runtime, random }, signal: abort.signal })).rejects.toThrow('cancelled');
});

test('a blocked thread uses up neither the time of a request nor that of its repeats', async () => {
  const { ask, block } = await service([(response) => void block(2 * requestMsMax).then(() => status(502)(response))]);
  expect(await ask()).toBe('record');
});

test('a silent service fails even in a product that is always busy, and the error names the thread', async () => {
  const { ask, block, server } = await service([() => {}]);
  const failure = ask().catch(errorMessage);
  await once(server, 'request');
  for (let count = 0; count < 12; count++) await block(10_000);
  expect(await failure).toMatch(/^This program's thread was blocked .* no response within 30 s/);
});

test('only an answer that a login page may have sent gets the advice to sign in', async () => {
  const { ask } = await service([status(302, { Location: '/login' }), status(500)]);
  expect(await ask().catch(errorMessage)).toContain('If this network has a captive portal, sign in with a browser.');
  expect(await ask().catch(errorMessage)).not.toContain('captive portal');
});

// Other systems have only one loopback address.
test.runIf(process.platform === 'linux')("every address of the service's name is tried", async () => {
  const { ask, port } = await service([]);
  const dead = createServer().listen(port, '127.0.0.2');
  await once(dead, 'listening');
  await once(dead.close(), 'close');
  const addresses = ['127.0.0.2', '127.0.0.1'].map((address) => ({ address, family: 4 }));
  const lookup = vi.spyOn(dns, 'lookup').mockImplementation((...args: unknown[]) => {
    const found = args.at(-1) as (error: null, all: typeof addresses) => void;
    process.nextTick(found, null, addresses);
  });
  onTestFinished(() => lookup.mockRestore());
  expect(await ask({ url: `http://localhost:${port}`, repeats: undefined })).toBe('record');
  expect(lookup).toHaveBeenCalled();
});

// Node times each address by itself, so this block takes real time.
test.runIf(process.platform === 'linux')(
  'a block does not rule out the only live address',
  { tags: 'slow' },
  async () => {
    const { ask, port } = await service([]);
    const dead = createServer().listen(port, '127.0.0.2');
    await once(dead, 'listening');
    await once(dead.close(), 'close');
    const addresses = ['127.0.0.1', '127.0.0.2'].map((address) => ({ address, family: 4 }));
    const blocksMs = [2100];
    const lookup = vi.spyOn(dns, 'lookup').mockImplementation((...args: unknown[]) => {
      const found = args.at(-1) as (error: null, all: typeof addresses) => void;
      setImmediate(() => {
        found(null, addresses);
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, blocksMs.shift() ?? 0);
      });
    });
    onTestFinished(() => lookup.mockRestore());
    expect(await ask({ url: `http://localhost:${port}`, repeats: undefined, runtime: platformRuntime })).toBe('record');
  },
);

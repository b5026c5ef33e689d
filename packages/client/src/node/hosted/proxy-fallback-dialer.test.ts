import { type Connection, type DialOptions, errorMessage, silentLogger, type Transport } from '@lic/interfaces';
import { httpProxy } from '@lic/sockets/node';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { ClientDialOptions } from '../../connection/handshake-stages.ts';
import { serveTriad } from '../../testing/served-triad.ts';
import type { VendorProxy } from '../activation/vendor-request.ts';
import { otherWayMs, ProxyFallbackDialer } from './proxy-fallback-dialer.ts';

const address = 'tls://k3v9x0c2m7q1w5e8r4t6.seats.example.test:443';
const gate = 'http://ann:no#9@gate.example.test:8080';
const verified = { handshake: { stage: 'verified' } } as const;

type Way = 'proxy' | 'direct';

/** A transport that opens no socket. Each of its ways is open, closed or silent, as the test says. */
async function network(variable: string, named?: VendorProxy) {
  for (const name of ['https_proxy', 'no_proxy', 'NO_PROXY']) vi.stubEnv(name, '');
  vi.stubEnv('HTTPS_PROXY', variable);
  onTestFinished(() => void vi.unstubAllEnvs());
  // Virtual time does not wait for a module to load.
  await import('../activation/site-proxy.ts');
  const served = await serveTriad();
  const runtime = served.world.runtime('laptop');
  const states: Record<Way, 'open' | 'closed' | 'silent'> = { proxy: 'open', direct: 'open' };
  const tried: Way[] = [];
  const signals: AbortSignal[] = [];
  const dialOne = (_: string, { proxy, signal }: DialOptions = {}): Promise<Connection> => {
    const way = proxy ? 'proxy' : 'direct';
    tried.push(way);
    if (signal) signals.push(signal);
    if (states[way] === 'closed') return Promise.reject(new Error(`the ${way} way is closed`));
    if (states[way] === 'silent') return new Promise(() => {});
    const listeners: (() => void)[] = [];
    const connection = { onClose: (one: () => void) => listeners.push(one), abort: () => listeners.pop()?.() };
    return Promise.resolve(Object(connection) as Connection);
  };
  const inner: Transport = { schemes: ['tls'], dial: dialOne, listen: () => Promise.reject(new Error('unused')) };
  const ways = new ProxyFallbackDialer(named);
  const transport = ways.over([() => inner])[0]!({ runtime, logger: silentLogger });
  const dial = (to = address, options: ClientDialOptions = {}): Promise<Connection> =>
    served.run(transport.dial(to, options));
  return { states, tried, signals, ways, runtime, dial };
}

test('a silent proxy delays one connection by a second, and is given up', async () => {
  const { states, tried, signals, runtime, dial } = await network(gate);
  states.proxy = 'silent';
  const beganMs = runtime.monotonic();
  const first = await dial(address, verified);
  expect(signals[0]?.aborted).toBe(true);
  first.abort();
  await dial();
  expect(tried).toEqual(['proxy', 'direct', 'direct']);
  expect(Math.round((runtime.monotonic() - beganMs) / otherWayMs)).toBe(1);
});

test("a blocked thread does not use up the proxy's head start", async () => {
  const { states, runtime, dial } = await network(gate);
  states.proxy = 'silent';
  const beganMs = runtime.monotonic();
  runtime.setTimer(otherWayMs / 4, () => runtime.work(5 * otherWayMs));
  await dial();
  expect(Math.round((runtime.monotonic() - beganMs) / otherWayMs)).toBe(6);
});

test('a connection without a message suggests inspection, and the other way goes first next', async () => {
  const { tried, ways, dial } = await network(gate);
  const inspected = await dial();
  expect(ways.advice()).toBe(
    "If this network has a captive portal, sign in with a browser. Hosted seats don't work through a proxy that inspects TLS. If this network has one, ask your administrator to exempt seats.example.test from inspection.",
  );
  inspected.abort();
  await dial(address, verified);
  expect(tried).toEqual(['proxy', 'direct']);
  expect(ways.advice()).toBeUndefined();
});

test('the first connection after an outage suggests no inspection while its answer may be in flight', async () => {
  const { states, ways, dial } = await network('');
  states.direct = 'closed';
  await expect(dial()).rejects.toThrow('closed');
  states.direct = 'open';
  const first = await dial();
  expect(ways.advice()).toBeUndefined();
  first.abort();
  await dial();
  expect(ways.advice()).toContain('inspects TLS');
});

test('the first connection after a refusal suggests no inspection while its answer may be in flight', async () => {
  const { ways, dial } = await network('');
  await dial(address, { handshake: { stage: 'answered' } });
  await dial();
  expect(ways.advice()).toBeUndefined();
  await dial();
  expect(ways.advice()).toContain('inspects TLS');
});

test('if both ways fail, the error has both causes and no password', async () => {
  const { states, ways, dial } = await network(gate);
  Object.assign(states, { proxy: 'closed', direct: 'closed' });
  expect(await dial().catch(errorMessage)).toBe(
    'through the proxy of HTTPS_PROXY, the proxy way is closed; directly, the direct way is closed',
  );
  expect(ways.advice()).toBeUndefined();
});

test("an option's proxy is the only way, except to loopback", async () => {
  const { states, tried, dial } = await network('', httpProxy(gate));
  states.proxy = 'closed';
  await expect(dial()).rejects.toThrow('the proxy way is closed');
  await dial('tls://127.0.0.1:7443');
  expect(tried).toEqual(['proxy', 'direct']);
});

test.each([
  ['', 'If this network requires a proxy, set HTTPS_PROXY.'],
  ['https://ann:secret@gate.example.test', 'HTTPS_PROXY is ignored: only http:// proxies are supported.'],
])('with HTTPS_PROXY=%s, an address that is unreachable gets advice', async (value, advice) => {
  const { states, ways, dial } = await network(value);
  states.direct = 'closed';
  await expect(dial()).rejects.toThrow();
  expect(ways.advice()).toBe(advice);
});

test("the customer's own servers are dialled without the site's proxy, and get no advice on it", async () => {
  const { tried, ways, dial } = await network(gate);
  await dial();
  ways.leadTo('ownServers');
  await dial('tls://lic1.example.test:7411');
  expect(tried).toEqual(['proxy', 'direct']);
  expect(ways.advice()).toBeUndefined();
});

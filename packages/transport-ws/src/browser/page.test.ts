import { silentLogger } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { afterEach, expect, it, vi } from 'vitest';
import { ws } from './ws.ts';

// Tests with real browsers are in labs/e2e/src/browser.

afterEach(() => void vi.unstubAllGlobals());

const address = 'wss://lic.test:7412';

/** The transport in a page whose globals reach no network. Its first `failures` WebSockets don't open. */
function inPage({ userAgent = 'Chrome/140.0', failures = 0 } = {}) {
  const sockets: PageSocket[] = [];
  class PageSocket extends EventTarget {
    static readonly OPEN = 1;
    readonly url: string;
    readyState = PageSocket.OPEN;

    constructor(url: string) {
      super();
      this.url = url;
      const outcome = sockets.push(this) > failures ? 'open' : 'error';
      queueMicrotask(() => this.dispatchEvent(new Event(outcome)));
    }

    close(): void {
      this.readyState = 2;
    }
  }
  const page = new EventTarget();
  const requests: object[] = [];
  vi.stubGlobal('WebSocket', PageSocket);
  vi.stubGlobal('navigator', { userAgent });
  vi.stubGlobal('addEventListener', page.addEventListener.bind(page));
  vi.stubGlobal('removeEventListener', page.removeEventListener.bind(page));
  vi.stubGlobal('fetch', (url: string, options: object) => {
    requests.push({ url, ...options });
    return Promise.reject(new TypeError('Blocked by the Content-Security-Policy.'));
  });
  const transport = ws()({ runtime: createVirtualWorld({ seed: 1 }).runtime('page'), logger: silentLogger });
  const hide = (persisted: boolean) => page.dispatchEvent(Object.assign(new Event('pagehide'), { persisted }));
  return { transport, sockets, requests, hide };
}

it('posts a beacon that outlives the page to the port of a connection that the browser has closed', async () => {
  const { transport, sockets, requests } = inPage();
  const beacon = (await transport.dial(address)).beacon!;
  expect(beacon.isConnectionClosed()).toBe(false);
  sockets[0]!.close();
  expect(beacon.isConnectionClosed()).toBe(true);
  beacon.send('/api/v1/goodbye', '{}');
  expect(requests).toEqual([
    { url: 'https://lic.test:7412/api/v1/goodbye', method: 'POST', body: '{}', keepalive: true },
  ]);
});

it('reports an unload, but not a move to the back/forward cache, from which the page may return', async () => {
  const { transport, hide } = inPage();
  const beacon = (await transport.dial(address)).beacon!;
  const heard: string[] = [];
  beacon.onUnload(() => heard.push('listening'));
  beacon.onUnload(() => heard.push('cancelled'))();
  hide(true);
  expect(heard).toEqual([]);
  hide(false);
  expect(heard).toEqual(['listening']);
});

it.each([
  ['Firefox/140.0', expect.stringContaining(`${address}/retry-`)],
  ['Chrome/140.0', address],
])('dials another path after a failure only in Firefox: %s', async (userAgent, url) => {
  const { transport, sockets } = inPage({ userAgent, failures: 1 });
  await expect(transport.dial(address)).rejects.toMatchObject({ code: 'DIAL_FAILED' });
  expect((await transport.dial(address)).remote).toEqual({ address });
  expect(sockets).toMatchObject([{ url: address }, { url }]);
});

it('opens no socket for a dial that is already aborted', async () => {
  const { transport, sockets } = inPage();
  await expect(transport.dial(address, { signal: AbortSignal.abort(new Error('Too late.')) })).rejects.toThrow('late');
  expect(sockets).toEqual([]);
});

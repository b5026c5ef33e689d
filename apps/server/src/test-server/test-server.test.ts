import { once } from 'node:events';
import type { Grant, GrantEvents } from '@lic/client';
import { tls } from '@lic/transport-tcp';
import { ws, wss } from '@lic/transport-ws';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';
import { startTestServer } from './index.ts';

const features = [{ name: 'compare', count: 2 }, { name: 'merge' }];
const next = (grant: Grant, event: keyof GrantEvents) => new Promise((resolve) => grant.on(event, resolve));

describe('a test server, while the test fakes clocks and timers', () => {
  beforeEach(() => void vi.useFakeTimers({ now: 0 }));
  afterEach(() => void vi.useRealTimers());

  it('grants seats over both transports, and ignores the faked time', async () => {
    await using server = await startTestServer({ features });
    const grant = await server.client().checkout('compare', { count: 2 });
    await server.client({ servers: server.webServers, transports: [ws()] }).checkout('merge');
    vi.advanceTimersByTime(86_400_000);
    expect(grant.holds).toBe(true);
    expect(grant.since.getTime()).toBeGreaterThan(Date.now());
    expect(server.grants()).toMatchObject([
      { feature: 'compare', count: 2, user: 'tester' },
      { feature: 'merge', count: 1, version: '1.0' },
    ]);
  });

  it('serves products that need TLS, also after a restart', { tags: 'slow' }, async () => {
    await using server = await startTestServer({ features });
    expect([server.servers, server.webServers]).toEqual([
      [expect.stringMatching(/^tcp:/)],
      [expect.stringMatching(/^ws:/)],
    ]);
    const grants = await Promise.all([
      server.client({ servers: server.tlsServers, transports: [tls()] }).checkout('compare'),
      server.client({ servers: server.wssServers, transports: [wss()] }).checkout('compare'),
    ]);
    await Promise.all([...grants.map((grant) => next(grant, 'resumed')), server.restart()]);
    expect(server.grants()).toHaveLength(2);
  });

  it('welcomes a page of any origin', async () => {
    await using server = await startTestServer({ features });
    const page = new WebSocket(String(server.webServers[0]), { origin: 'http://localhost:5173' });
    const answer = once(page, 'message');
    await once(page, 'open');
    page.send(JSON.stringify({ t: 'hello', protocol: { min: 1, max: 1 }, nonce: 'A'.repeat(43), agent: 'page' }));
    expect(JSON.parse(String((await answer)[0]))).toMatchObject({ t: 'welcome' });
    page.terminate();
  });

  it('denies and allows each feature by itself', { tags: 'slow' }, async () => {
    await using server = await startTestServer({ features });
    const client = server.client();
    await Promise.all([server.deny('compare'), server.deny('merge'), server.allow('merge')]);
    await expect(client.checkout('compare')).rejects.toMatchObject({ code: 'EXCLUDED' });
    await client.checkout('merge');
    await server.allow('compare');
    await client.checkout('compare');
  });

  it('occupies the free seats until they are checked in', async () => {
    await using server = await startTestServer({ features });
    const client = server.client();
    const occupied = await server.occupy('compare');
    await expect(client.checkout('compare')).rejects.toMatchObject({ code: 'NO_SEATS' });
    await client.checkout('compare', { wait: 60_000, onQueued: () => void occupied.checkin() });
  });

  it('revokes, expires and renews', { tags: 'slow' }, async () => {
    await using server = await startTestServer({ features });
    const client = server.client();
    const revoked = next(await client.checkout('compare'), 'ended');
    const expired = next(await client.checkout('merge'), 'ended');
    await server.revoke('compare', 'needed elsewhere');
    await server.expire('merge');
    expect(await revoked).toMatchObject({ code: 'revoked', note: 'needed elsewhere' });
    expect(await expired).toMatchObject({ code: 'expired' });
    await expect(client.checkout('merge')).rejects.toMatchObject({ code: 'EXPIRED' });
    await server.reload(features);
    await client.checkout('merge');
  });

  it('is killed, and restarts with its grants', async () => {
    await using server = await startTestServer({ features });
    const grant = await server.client().checkout('compare');
    await Promise.all([next(grant, 'reconnecting'), server.kill()]);
    await expect(server.deny('compare')).rejects.toMatchObject({ code: 'NO_SERVER' });
    await Promise.all([next(grant, 'resumed'), server.restart()]);
    expect(server.grants()).toMatchObject([{ id: grant.id }]);
  });

  it('names the cause of an error', async () => {
    // @ts-expect-error As from JavaScript.
    await expect(startTestServer()).rejects.toThrow('"features" must be a list');
    // @ts-expect-error As from JavaScript.
    await expect(startTestServer({ features, port: 7411 })).rejects.toThrow('no option "port"');
    await expect(startTestServer({ features: [{ name: 'compare', count: 0 }] })).rejects.toThrow('features[0].count');
    const server = await startTestServer({ features });
    await expect(server.expire('compair')).rejects.toThrow(
      'no feature named "compair". Available features: compare, merge.',
    );
    await server.stop();
    await expect(server.restart()).rejects.toMatchObject({ code: 'CLOSED' });
  });
});

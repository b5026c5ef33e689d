import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import type { Client } from '@lic/client/node';
import { startTestServer, type TestServer } from '@lic/server/testing';
import type { Hono } from 'hono';
import { pino } from 'pino';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { compareDocuments } from './compare.ts';
import { type CompareServiceOptions, createCompareService } from './service.ts';

let server: TestServer;
beforeEach(async () => {
  server = await startTestServer({ features: [{ name: 'compare', count: 2 }] });
});
afterEach(() => server.stop());

const inThisThread: CompareServiceOptions['compare'] = async (comparison) => compareDocuments(comparison);

const serviceOf = (client: Client, compare = inThisThread) =>
  createCompareService({ client, compare, logger: pino({ level: 'silent' }) });

const post = (service: Hono, body: unknown, user = 'ann') =>
  service.request('/compare', { method: 'POST', headers: { 'x-forwarded-user': user }, body: JSON.stringify(body) });

const documents = { format: 'json', left: '{"a":1}', right: '{"a":2}' };

describe('the compare service', () => {
  it('compares under a seat, and returns it whatever the outcome', async () => {
    const service = serviceOf(server.client());
    const answer = await post(service, documents);
    expect(answer.status).toBe(200);
    expect(await answer.json()).toMatchObject({ equal: false, patch: [{ op: 'replace', path: '/a', value: 2 }] });
    const broken = await post(service, { ...documents, right: '{' });
    expect(broken.status).toBe(422);
    expect(await broken.json()).toMatchObject({ code: 'BAD_DOCUMENT', side: 'right' });
    await expect.poll(() => server.grants()).toEqual([]);
  });

  it.each(['utf8', 'latin1'] as const)("holds the seat in its user's name, sent in %s", async (encoding) => {
    let holders: readonly string[] = [];
    const service = serviceOf(server.client(), async (comparison) => {
      holders = server.grants().map(({ user }) => user);
      return compareDocuments(comparison);
    });
    await post(service, documents, Buffer.from('jürgen', encoding).toString('latin1'));
    expect(holders).toEqual(['jürgen']);
  });

  it.each(['', 'a'.repeat(129)])('answers 401 without a valid user', async (user) => {
    expect((await post(serviceOf(server.client()), documents, user)).status).toBe(401);
  });

  it('answers 429 if all seats are in use, names no holder, and stays ready', async () => {
    await server.occupy('compare');
    const service = serviceOf(server.client());
    const answer = await post(service, { ...documents, waitSeconds: 0 });
    expect([answer.status, await answer.json()]).toEqual([429, { code: 'NO_SEATS' }]);
    expect(answer.headers.get('retry-after')).toBe('1');
    expect((await service.request('/ready')).status).toBe(200);
  });

  it('answers 403 if the policy excludes the user', async () => {
    await server.deny('compare');
    expect((await post(serviceOf(server.client()), documents)).status).toBe(403);
  });

  it('answers 503 if the license has expired', async () => {
    await server.expire('compare');
    const answer = await post(serviceOf(server.client()), documents);
    expect([answer.status, await answer.json()]).toEqual([503, { code: 'EXPIRED' }]);
  });

  it('answers 503 without a leader, and is alive but not ready', async () => {
    await server.kill();
    const service = serviceOf(server.client({ controlWaitMs: 50 }));
    const answer = await post(service, documents);
    expect([answer.status, await answer.json()]).toEqual([503, { code: 'NO_SERVER' }]);
    expect(answer.headers.get('retry-after')).toBe('1');
    expect((await service.request('/ready')).status).toBe(503);
    expect((await service.request('/live')).status).toBe(200);
  });

  it.each<[string, (signal: AbortSignal) => Promise<unknown>]>([
    ['its reason', (signal) => once(signal, 'abort').then(() => signal.throwIfAborted())],
    ["Node's AbortError", (signal) => setTimeout(3_600_000, undefined, { signal })],
  ])('answers 503 if the seat is revoked, and the comparison stops with %s', async (_, work) => {
    const service = serviceOf(server.client(), async (comparison, signal) => {
      await Promise.all([work(signal), server.revoke('compare')]);
      return compareDocuments(comparison);
    });
    const answer = await post(service, documents);
    expect([answer.status, await answer.json()]).toEqual([503, { code: 'SEAT_LOST' }]);
  });

  it.each([
    undefined,
    {},
    { ...documents, format: 'csv' },
    { ...documents, more: 1 },
    { ...documents, project: '' },
    { ...documents, waitSeconds: 61 },
  ])('refuses a request that it does not understand: %j', async (body) => {
    expect((await post(serviceOf(server.client()), body)).status).toBe(400);
  });
});

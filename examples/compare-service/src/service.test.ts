import { once } from 'node:events';
import type { Client } from '@lic/client';
import { startTestServer, type TestServer } from '@lic/server/testing';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { compareDocuments } from './compare.ts';
import { type CompareServiceOptions, createCompareService } from './service.ts';

let server: TestServer;
beforeEach(async () => {
  server = await startTestServer({ features: [{ name: 'compare', count: 2 }] });
});
afterEach(() => server.stop());

const inThisThread: CompareServiceOptions['compare'] = async (comparison) => compareDocuments(comparison);

const post = (client: Client, body: unknown, compare = inThisThread) =>
  createCompareService({ client, feature: 'compare', compare }).request('/compare', {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });

const documents = { format: 'json', left: '{"a":1}', right: '{"a":2}' };

describe('the compare service', () => {
  it('compares under a seat, and returns it whatever the outcome', async () => {
    const client = server.client();
    const answer = await post(client, documents);
    expect(answer.status).toBe(200);
    expect(await answer.json()).toMatchObject({ equal: false, patch: [{ op: 'replace', path: '/a', value: 2 }] });
    const broken = await post(client, { ...documents, right: '{' });
    expect(broken.status).toBe(422);
    expect(await broken.json()).toMatchObject({ code: 'BAD_DOCUMENT', side: 'right' });
    await expect.poll(() => server.grants(), { timeout: 60_000 }).toEqual([]);
  });

  it("answers 429 with the denial's details if all seats are in use", async () => {
    await server.occupy('compare');
    const answer = await post(server.client(), documents);
    expect(answer.status).toBe(429);
    expect(await answer.json()).toMatchObject({ code: 'NO_SEATS', feature: 'compare', count: 2, inUse: 2 });
  });

  it('answers 503 where no server is in control', async () => {
    await server.kill();
    const client = server.client({ controlWaitMs: 50 });
    const answer = await post(client, documents);
    expect(answer.status).toBe(503);
    expect(answer.headers.get('retry-after')).toBe('1');
  });

  it('stops a comparison whose seat is revoked, and answers 503', async () => {
    const answer = await post(server.client(), documents, async (_, signal) => {
      await Promise.all([once(signal, 'abort'), server.revoke('compare')]);
      throw signal.reason;
    });
    expect(answer.status).toBe(503);
    expect(await answer.json()).toMatchObject({ code: 'SEAT_LOST', message: expect.stringContaining('revoked') });
  });

  it.each([
    undefined,
    {},
    { ...documents, format: 'csv' },
    { ...documents, more: 1 },
    { ...documents, waitSeconds: 61 },
  ])('refuses a request that it does not understand: %j', async (body) => {
    expect((await post(server.client(), body)).status).toBe(400);
  });
});

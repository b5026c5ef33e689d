import { startTestServer } from '@lic/server/testing';
import { expect, it } from 'vitest';
import { invoke } from './serverless.ts';

const features = [{ name: 'compare' }];
const invocation = { user: 'ann', comparison: { format: 'json', left: '1', right: '1' } } as const;

it('has returned its seat when it returns', async () => {
  await using server = await startTestServer({ features });
  expect(await invoke(server.clientOptions, { ...invocation, remainingMs: 60_000 })).toMatchObject({ equal: true });
  expect(server.grants()).toEqual([]);
});

it('stops waiting for a seat before the platform kills it', async () => {
  await using server = await startTestServer({ features });
  await server.occupy('compare');
  const waiting = invoke(server.clientOptions, { ...invocation, remainingMs: 10_050 });
  await expect(waiting).rejects.toMatchObject({ name: 'TimeoutError' });
});

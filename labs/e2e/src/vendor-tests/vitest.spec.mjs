// npx vitest run vitest.spec.mjs
import { createClient } from '@lic/client';
import { startTestServer } from '@lic/server/testing';
import { test, vi } from 'vitest';
import story from './story.cjs';

test('a test server under Vitest', { timeout: 60_000 }, async () => {
  vi.useFakeTimers();
  await story({ startTestServer, createClient, advance: (ms) => vi.advanceTimersByTime(ms) });
});

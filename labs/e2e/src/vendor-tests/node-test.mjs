// node --test node-test.mjs
import { test } from 'node:test';
import { createClient } from '@lic/client';
import { startTestServer } from '@lic/server/testing';
import story from './story.cjs';

test('a test server under node:test', { timeout: 60_000 }, async ({ mock }) => {
  mock.timers.enable();
  await story({ startTestServer, createClient, advance: (ms) => mock.timers.tick(ms) });
});

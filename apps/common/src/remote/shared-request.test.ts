import { expect, it } from 'vitest';
import { sharedRequest } from './shared-request.ts';

it('callers share a request until the pause after its end is over', async () => {
  let nowMs = 0;
  let requests = 0;
  const request = sharedRequest(async () => ++requests, 10, { monotonic: () => nowMs });
  const first = request();
  nowMs = 100;
  expect(await Promise.all([first, request()])).toEqual([1, 1]);
  nowMs = 109;
  expect(await request()).toBe(1);
  nowMs = 110;
  expect(await request()).toBe(2);
});

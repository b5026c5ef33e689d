import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { ReviewThread, threadLimits } from './review-thread.ts';

/** Answers with the number of requests that this thread has got. */
const program = `
const { parentPort } = require('node:worker_threads');
let count = 0;
parentPort.on('message', ({ text }) => {
  if (text === 'throw') throw new Error('broken');
  if (text !== 'hang') parentPort.postMessage(++count);
});`;

it('reuses its thread, and replaces it after a failure, the time limit or a rest', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const thread = new ReviewThread(program, world.runtime('server'));
  const ask = (text = '') => thread.review({ text, features: [] }).catch(String);
  expect(await Promise.all([ask(), ask(), ask('throw'), ask()])).toEqual([1, 2, expect.stringContaining('broken'), 1]);

  const hanging = ask('hang');
  await world.settle();
  await world.run({ forMs: threadLimits.reviewMsMax });
  expect(await hanging).toContain('nothing has changed: the check took more than 60 s.');
  expect(await ask()).toBe(1);

  await world.run({ forMs: threadLimits.idleMs });
  expect(await ask()).toBe(1);
  await world.run({ forMs: threadLimits.idleMs });
});

import { expect, it } from 'vitest';
import { WorkerPool } from './worker-pool.ts';

/** A worker that misbehaves as its left document says. */
const program = `
  import { parentPort } from 'node:worker_threads';
  parentPort.on('message', ({ left }) => {
    while (left === 'endless');
    if (left === 'crash') throw new Error('crashed');
    parentPort.postMessage({ difference: { equal: true } });
  });`;

it('replaces a worker that was aborted or has crashed, and serves the waiting comparisons', async () => {
  const pool = new WorkerPool(new URL(`data:text/javascript,${encodeURIComponent(program)}`), 1);
  const compare = (left: string, { signal } = new AbortController()) =>
    pool.compare({ format: 'json', left, right: '' }, signal).catch(String);
  const abort = new AbortController();
  const outcomes = Promise.all([compare('endless', abort), compare('endless', abort), compare('crash'), compare('')]);
  setImmediate(() => abort.abort(new Error('lost')));
  expect(await outcomes).toEqual(['Error: lost', 'Error: lost', 'Error: crashed', { equal: true }]);
});

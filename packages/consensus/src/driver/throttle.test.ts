import { sleep } from '@lic/runtime/internal/async';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { throttled } from './throttle.ts';

const workMs = 2;

/** The times at which five chunks are read, with `workMs` of work for each and the given pauses before them. */
async function readAt(rests: readonly number[]): Promise<readonly number[]> {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('server');
  const begunMs = runtime.monotonic();
  const at: number[] = [];
  const read = async (): Promise<void> => {
    const chunks = async function* (): AsyncGenerator<Uint8Array> {
      for (let length = 0; length < rests.length; length++) yield new Uint8Array(length);
    };
    for await (const { length } of throttled(chunks(), runtime, (chunk) => rests[chunk.length]!)) {
      at[length] = Math.round(runtime.monotonic() - begunMs);
      await sleep(runtime, workMs);
    }
  };
  const reading = read();
  await world.run({ forMs: 1_000 });
  await reading;
  return at;
}

it('pauses between chunks for a multiple of the time worked', async () => {
  expect(await readAt([1, 1, 1])).toEqual([0, 4, 8]);
  expect(await readAt([3, 3, 3])).toEqual([0, 8, 16]);
});

it('stops pausing on request', async () => {
  expect(await readAt([1, 1, 0, 0])).toEqual([0, 4, 6, 8]);
});

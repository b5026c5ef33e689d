import type { Runtime } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';

/**
 * Yields the same chunks with pauses, which leave CPU and disk to other work. For each chunk, `pauseFactorOf` returns
 * the pause as a multiple of the time that it took to produce this chunk and to consume the previous one.
 */
export async function* throttled(
  chunks: AsyncIterable<Uint8Array>,
  runtime: Pick<Runtime, 'monotonic' | 'setTimer'>,
  pauseFactorOf: (chunk: Uint8Array) => number,
): AsyncGenerator<Uint8Array, void, undefined> {
  let resumedMs = runtime.monotonic();
  for await (const chunk of chunks) {
    const pauseMs = pauseFactorOf(chunk) * (runtime.monotonic() - resumedMs);
    if (pauseMs > 0) await sleep(runtime, pauseMs);
    resumedMs = runtime.monotonic();
    yield chunk;
  }
}

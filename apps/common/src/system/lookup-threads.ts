import { access } from 'node:fs';

/** libuv gives name lookups half of the pool. With Node's 4 threads, the third server's name waits for a slow lookup. */
const poolThreads = 8;

/** Starts Node's thread pool with room for a triad's lookups, unless its size is set. Child processes inherit nothing. */
export function startLookupThreads(): void {
  if (process.env['UV_THREADPOOL_SIZE'] !== undefined) return;
  process.env['UV_THREADPOOL_SIZE'] = String(poolThreads);
  // The first call in the pool reads the variable. An empty path touches no disk.
  access('', () => {});
  delete process.env['UV_THREADPOOL_SIZE'];
}

// Before Node 24, the first use of an `AsyncLocalStorage` turns on hooks that slow down every promise until the storage
// is disabled. Test files share a process, so this disables the storages after each file. `run` enables them again.
import { AsyncLocalStorage } from 'node:async_hooks';
import { beforeAll } from 'vitest';

beforeAll(() => {
  const { prototype } = AsyncLocalStorage;
  const { run } = prototype;
  const used = new Set<AsyncLocalStorage<unknown>>();
  prototype.run = function <Result>(this: AsyncLocalStorage<unknown>, ...args: unknown[]) {
    used.add(this);
    return Reflect.apply(run, this, args) as Result;
  };
  return () => {
    prototype.run = run;
    for (const storage of used) storage.disable();
  };
});

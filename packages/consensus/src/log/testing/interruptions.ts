import { setImmediate } from 'node:timers/promises';
import type { FileSystem, OpenFile } from '@lic/interfaces';
import type { SimulatedDisk } from '@lic/testkit';
import { type Store, storeOn, unorderedDisk } from './stored-log.ts';

type CallName = keyof FileSystem | keyof OpenFile;
type Call = (...args: never[]) => Promise<unknown>;

/** Work on a store, which is interrupted at each of its calls in turn. */
interface InterruptedWork {
  /** Each run begins with the durable files of this disk. */
  readonly disk: SimulatedDisk;
  /** What happens before, such as the death of an earlier process. */
  readonly before?: (disk: SimulatedDisk) => Promise<unknown> | unknown;
  /**
   * Runs on the opened store. Without it, the opening is the work. It must not use `expect().rejects`, for which the
   * test would wait forever.
   */
  readonly work?: (store: Store, disk: SimulatedDisk) => Promise<unknown>;
  /** Examines the disk after the power cut. `isDone` tells whether the work had resolved. */
  readonly check: (disk: SimulatedDisk, isDone: boolean) => Promise<unknown> | unknown;
}

/** How many of the first unsynced changes are each lost alone, and kept alone. */
const singledOutMax = 3;

/**
 * Lets each call of the work hang in turn while everything else runs on, and then cuts the power. Throws if a check
 * does, or if the store closes while a call is in progress or a file is open.
 */
export async function cutPowerAtEachCall(run: InterruptedWork): Promise<void> {
  for (let step = 0; ; step++) {
    const { hanging, unsynced } = await cutPowerAt(run, step, () => true);
    if (hanging === undefined) return;
    // Unsynced changes accumulate until a sync.
    if (hanging !== 'sync' && hanging !== 'syncFolder') continue;
    for (let one = 0; one < Math.min(unsynced, singledOutMax); one++) {
      await cutPowerAt(run, step, (change) => change !== one);
      if (unsynced > 2) await cutPowerAt(run, step, (change) => change === one);
    }
  }
}

/** Runs `work` on the opened store, and kills the process at its next call once `isLast` holds. */
export async function killAt(
  disk: SimulatedDisk,
  isLast: () => boolean,
  work?: (store: Store) => Promise<unknown>,
): Promise<void> {
  let hasBegun = work === undefined;
  const store = storeOn(disk, { fileSystem: hangingAt(disk.fileSystem(), () => hasBegun && isLast()) });
  void store.open();
  await setImmediate();
  hasBegun = true;
  void work?.(store);
  await setImmediate();
  disk.crash({ lose: 'nothing' });
}

async function cutPowerAt(run: InterruptedWork, step: number, isLost: (change: number) => boolean) {
  const disk = unorderedDisk();
  disk.rollback(run.disk);
  await run.before?.(disk);
  let hanging: CallName | undefined;
  let callsLeft = run.work === undefined ? step : Number.POSITIVE_INFINITY;
  const fileSystem = hangingAt(disk.fileSystem(), (call) => {
    if (callsLeft-- !== 0) return false;
    hanging = call;
    return true;
  });
  const store = storeOn(disk, { fileSystem });
  let isDone = false;
  const runAndClose = async (): Promise<boolean> => {
    if (run.work === undefined) await store.open().catch(() => {});
    else await run.work(store, disk);
    isDone = true;
    await store.close();
    return true;
  };
  if (run.work !== undefined) {
    await store.open();
    await setImmediate();
    callsLeft = step;
  }
  const isClosed = await Promise.race([runAndClose(), setImmediate(false)]);
  if (isClosed && hanging !== undefined) throw new Error(`The store closed during call ${step} (${hanging}).`);
  if (isClosed && disk.handles > 0) throw new Error('The closed store has left a file open.');
  let unsynced = 0;
  disk.forgetFailures();
  disk.cutPower(() => isLost(unsynced++));
  try {
    await run.check(disk, isDone);
  } catch (cause) {
    throw new Error(`After a power cut during call ${step} (${hanging}).`, { cause });
  }
  return { hanging, unsynced };
}

/** A call for which `hangs` holds has no effect, and never settles. Reads and lists return data, so they are awaited. */
function hangingAt(fileSystem: FileSystem, hangs: (call: CallName) => boolean): FileSystem {
  const watch = <Method extends Call>(name: CallName, method: Method): Method =>
    ((...args) => (hangs(name) ? new Promise(() => {}) : method(...args))) as Method;
  return {
    ...fileSystem,
    makeFolder: watch('makeFolder', fileSystem.makeFolder),
    // The simulated disk has no empty directories.
    removeFolder: watch('removeFolder', () => Promise.resolve()),
    rename: watch('rename', fileSystem.rename),
    remove: watch('remove', fileSystem.remove),
    syncFolder: watch('syncFolder', fileSystem.syncFolder),
    async open(path, mode) {
      const file = await fileSystem.open(path, mode);
      const { write, sync, close } = file;
      return { ...file, write: watch('write', write), sync: watch('sync', sync), close: watch('close', close) };
    },
  };
}

import { KeyedMutex as InternalKeyedMutex } from '@lic/runtime/internal/async';

/** A mutex for each key: `run(key, task)` runs the tasks of one key one after the other, in the order of the calls. */
export class KeyedMutex extends InternalKeyedMutex {}

import type { Runtime } from '@lic/interfaces';
import { Database, type Settings } from '@lic/postgres';
import { errorOf } from './errors.ts';
import { StateGuard } from './state-guard.ts';

/** How long a statement waits for a lock. It is longer than a commit may wait for a standby while it holds one. */
const waitMs = 20_000;
const idleMs = 20_000;
const transactionMsMax = 600_000;

/** Refers to the database of hosted seats, without connecting yet. The caller closes it. */
export function connect(settings: Settings, runtime: Runtime, guard = new StateGuard(settings.name)): Database {
  return new Database(settings, {
    guard,
    errorOf: (fault) => errorOf(settings.name, fault),
    runtime,
    waitMs,
    idleMs,
    transactionMsMax,
  });
}

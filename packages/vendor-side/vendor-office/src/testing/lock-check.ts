import { AsyncLocalStorage } from 'node:async_hooks';
import type { Journal } from '../journal/journal.ts';
import type { JournalScope, OfficeStore } from '../store/office-store.ts';
import { ownerTestOf } from './document-owners.ts';

/** A change that has got its locks. */
interface Change {
  readonly scope: JournalScope | undefined;
  readonly journal: Journal;
}

/** The changes that have started the running code. Those of concurrent tasks are not among them. */
const enclosingChanges = new AsyncLocalStorage<readonly Change[]>();

/**
 * Makes a store refuse each write of a customer's document by a task that does not hold that customer's lock. A directory
 * has one lock for all changes, so a missing or wrong lock would otherwise show only in a race on PostgreSQL.
 *
 * @param report Also gets the error, which the office may catch. The default fails the test run.
 */
export function withLockCheck<Store extends OfficeStore>(store: Store, report = throwUncaught): Store {
  const change = store.change.bind(store);
  const write = store.write.bind(store);
  /** A task that is not awaited can outlive its change. */
  const running = new Set<Change>();

  function check(document: string): void {
    const isOwner = ownerTestOf(document);
    if (isOwner === undefined) return;
    const locksOwner = ({ scope, journal }: Change): boolean =>
      scope === undefined || scope.customers.some((customer) => isOwner(customer, journal));
    if (enclosingChanges.getStore()?.some((one) => running.has(one) && locksOwner(one))) return;
    const error = new Error(`${document} is written without its customer's lock.`);
    report(error);
    throw error;
  }

  store.write = async (document, contents) => {
    check(document);
    await write(document, contents);
  };

  store.change = async (decide, scope) => {
    const outer = enclosingChanges.getStore() ?? [];
    let own: Change | undefined;
    try {
      return await change(async (journal) => {
        own = { scope, journal };
        running.add(own);
        const changes = [...outer, own];
        const decided = await enclosingChanges.run(changes, decide, journal);
        for (const file of Object.keys(decided.files ?? {})) enclosingChanges.run(changes, check, file);
        return { ...decided, afterwards: async () => enclosingChanges.run(changes, () => decided.afterwards?.()) };
      }, scope);
    } finally {
      if (own !== undefined) running.delete(own);
    }
  };
  return store;
}

function throwUncaught(error: Error): void {
  queueMicrotask(() => {
    throw error;
  });
}

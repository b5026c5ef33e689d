import type { Runtime } from '@lic/interfaces';
import { type AnswerDelay, delayFiles } from '@lic/testkit/internal';
import type { CustomerLog } from '../customer-log.ts';
import type { ExclusiveStorage } from '../hosting-storage.ts';
import { memoryStorage } from '../memory-storage.ts';

/**
 * A storage in memory whose documents, logs and usage files answer late. Unlike a real storage, it may reorder
 * overlapping writes of one document.
 */
export function delayedStorage(runtime: Runtime, delay: AnswerDelay): ExclusiveStorage {
  const storage = memoryStorage({ runtime });
  delay.reads(storage, 'read');
  delay.writes(storage, 'write');
  // All customers share one file system.
  delayFiles(storage.customer('any').usage.fileSystem, delay);
  const customerOf = storage.customer.bind(storage);
  storage.customer = (label) => {
    const customer = customerOf(label);
    delay.reads(customer, 'read', 'hasLog');
    delay.writes(customer, 'write', 'erase', 'salvageLog');
    delayLog(customer.log, delay);
    return customer;
  };
  return storage;
}

function delayLog(log: CustomerLog, delay: AnswerDelay): void {
  delay.reads(log, 'open');
  delay.writes(log, 'found');
  const open = log.open.bind(log);
  log.open = async () => {
    const opened = await open();
    delay.writes(opened.writer, 'append', 'compact', 'close');
    return opened;
  };
}

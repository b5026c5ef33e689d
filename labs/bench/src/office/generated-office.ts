import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const sha256 = (text: string) => createHash('sha256').update(text);

/** As docs/reference/vendor-office.md defines it. `lic customers` refuses a journal in any other place. */
function journalPath(office: string, customer: string): string {
  return join(office, 'journals', sha256(customer).digest('hex').slice(0, 2), `${customer}.jsonl`);
}

/** A customer's journal without the hashes that would be wrong in a copy. Each entry then follows the one before. */
export function journalToCopy(office: string, customer: string): string {
  return readFileSync(journalPath(office, customer), 'utf8').replaceAll(/"follows":\[.*?],/g, '');
}

export function writeJournal(office: string, customer: string, text: string): void {
  const path = journalPath(office, customer);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/**
 * Copies a customer's journal under other names, server keys and license keys, because all orders would take hours. The
 * copies get empty directories for their license files, which only their own orders would read.
 */
export function copyCustomer(office: string, customer: string, copies: number): void {
  const journal = journalToCopy(office, customer);
  const keyEnds = [...new Set(journal.match(/"(?:key|nonce":"\w+","hash)":"[^"]+/g))].map((key) => key.slice(-20));
  for (let number = 1; number <= copies; number++) {
    const name = `customer-${number}`;
    const copy = keyEnds.reduce(
      (text, end) => text.replaceAll(end, sha256(`${name}${end}`).digest('hex').slice(-end.length)),
      journal.replaceAll(customer, name),
    );
    writeJournal(office, name, copy);
    if (existsSync(join(office, 'licenses', customer))) mkdirSync(join(office, 'licenses', name));
  }
}

import { plain, plural } from '@lic/runtime/internal/text';
import type { Reader } from './words.ts';

/** What a recorded order has changed. */
export interface OrderChange {
  /** The journal's reasons. */
  readonly reasons: readonly string[];
  /** The type of the subscription's event that the order records. */
  readonly event?: string;
  /** The seats that were added, or taken away if `amount` is negative. */
  readonly seats: readonly { product: string; amount: number; from: string; until?: string }[];
  /** The number of desktops, if the order has sold or changed it. */
  readonly desktops?: { readonly before?: number; readonly after: number };
  /** The new last days of maintenance. */
  readonly maintainedUntil: readonly string[];
  /** The names of the servers that were replaced. */
  readonly replaced: readonly string[];
  readonly licensee?: { readonly before: string; readonly after: string };
  /** The names of the orders that this one takes back. */
  readonly undone: readonly string[];
}

/** An order in the journal, as a message names it. */
export interface RecordedOrder {
  readonly name: string;
  readonly day: string;
  readonly reference?: string;
  readonly change: OrderChange;
}

/** What a clerk calls each of the journal's reasons. */
const reasonNames: Readonly<Record<string, string>> = {
  first: 'First license',
  sale: 'Sale',
  import: 'Import',
  startOver: 'New license',
  trial: 'Trial',
  renew: 'Renewal',
  add: 'Add-on',
  reduce: 'Reduction',
  maintenance: 'Maintenance',
  machines: 'Change of desktops',
  update: 'Update to the current catalog',
  amend: 'Correction',
  undo: 'Undo',
  cancel: 'Cancellation',
  reissue: 'New file after a revocation',
  merge: 'Merge',
  activate: 'Setup of the servers',
  rehost: 'Move to another machine',
  moveOut: "Move to the customer's own servers",
  rekey: 'New vendor key',
  period: 'Change of the subscription',
};

const eventNames: Readonly<Record<string, string>> = {
  paid: 'Paid period',
  reduction: 'Reduction of a period',
  refund: 'Refund',
  end: 'End of the subscription',
};

/** What a clerk calls one of the journal's reasons. A later release may have written one that this one lacks. */
export function reasonName(reason: string): string {
  return reasonNames[reason] ?? 'Order';
}

function headingOf({ reasons, event = '', undone }: OrderChange): string {
  if (reasons.includes('import')) return reasonName('import');
  // A sale or a trial is a new license, which needs no word of its own.
  const isOpening = reasons.includes('sale') || reasons.includes('trial');
  const shown = reasons.filter((reason) => !isOpening || (reason !== 'first' && reason !== 'startOver'));
  const names = shown.map((reason) => {
    if (reason === 'undo') return `Undo of ${undone.join(', ')}`;
    return (reason === 'period' && eventNames[event]) || reasonName(reason);
  });
  return names.map((name, at) => (at === 0 ? name : name.toLowerCase())).join(' and ');
}

function detailsOf({ seats, desktops, maintainedUntil, replaced, licensee }: OrderChange, reader: Reader): string[] {
  const details = seats.map(({ product, amount, from, until }) => {
    const end = until === undefined ? '' : ` until ${until}`;
    return `${amount > 0 ? '+' : ''}${amount} ${product} from ${from}${end}`;
  });
  if (desktops !== undefined) {
    const { before, after } = desktops;
    const count = plural(after, 'desktop');
    const isChanged = before !== after;
    if (reader === 'page') details.push(isChanged && before !== undefined ? `${count} instead of ${before}` : count);
    else if (isChanged) details.push(count);
  }
  details.push(...maintainedUntil.map((day) => `maintenance until ${day}`), ...replaced.map((name) => `new ${name}`));
  if (licensee !== undefined && reader === 'page')
    details.push(`the licensee is ${licensee.after} instead of ${licensee.before}`);
  return details;
}

/** A change in one line: `add: +2 studio from 2027-04-12 until 2028-01-10`. */
export function changeText(change: OrderChange, reader: Reader): string {
  const heading = reader === 'command' ? change.reasons.join(', ') : headingOf(change);
  const details = detailsOf(change, reader);
  return details.length === 0 ? heading : `${heading}: ${details.join('; ')}`;
}

/** A change as the page's history shows it: what it was, and a line for each detail. */
export function changeLines(change: OrderChange): string[] {
  return [headingOf(change), ...detailsOf(change, 'page')];
}

/** Names an order in a message: its file, day, reference and change. */
export function orderText({ name, day, reference, change }: RecordedOrder, reader: Reader): string {
  return plain(`${name} of ${day} (${reference === undefined ? '' : `${reference}, `}${changeText(change, reader)})`);
}

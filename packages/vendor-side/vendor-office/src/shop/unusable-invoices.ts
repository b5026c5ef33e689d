import { LicError } from '@lic/interfaces';
import * as z from 'zod';
import { refusal } from '../causes/cause.ts';
import { licenseeSchema } from '../input/order.ts';
import { billedAtSchema, customerIdSchema } from '../journal/entries.ts';
import { erasureIn } from '../journal/journal.ts';
import { folders, readJson, writeJson } from '../store/documents.ts';
import type { OnDamaged } from '../store/faults.ts';
import type { OfficeStore } from '../store/office-store.ts';
import { isErasedOrder } from './erased-customers.ts';
import { isImportedSince } from './import-reports.ts';
import { SubscriptionNotes } from './returns/subscription-notes.ts';
import { ShopFiles } from './shop-files.ts';
import { entryOf, reference as referenceSchema, type ShopAnswer } from './shop-order.ts';
import { nameOf, namesIn, readWaiting } from './waiting-documents.ts';

/** The most invoices that may wait for a clerk. The shop has to report further ones later. */
export const unusableInvoicesMax = 1_000;
/** The longest reason of a report. */
export const reasonCharsMax = 1_000;

/** The reference of the office's own report. A shop can't report under it, because the limit does not count it. */
const reductionReference = 'import-reduced';

/** The names that an invoice's order would have. */
export const invoiceNamesSchema = z.strictObject({ customer: customerIdSchema, reference: referenceSchema });

export const invoiceReportSchema = invoiceNamesSchema.extend({
  reference: referenceSchema.refine((text) => text !== reductionReference, 'expected a reference that is not reserved'),
  // A malformed name may be the very reason why the invoice is unusable.
  licensee: licenseeSchema.catch(undefined).optional(),
  reason: z.string().min(1).max(reasonCharsMax),
  kind: z
    .literal('undelivered')
    .optional()
    .describe('Indicates that the shop charges for a change that it has not delivered.'),
  refund: z
    .strictObject({ paidAt: billedAtSchema })
    .optional()
    .describe('Indicates that an invoice was refunded. Ignored unless the invoice was paid before the import.'),
});

export const unusableInvoiceSchema = z.object({
  at: z.iso.datetime().describe('When the shop first reported the invoice.'),
  customer: customerIdSchema,
  reference: z.string(),
  licensee: z.string().optional(),
  reason: z
    .string()
    .describe(
      'The most recent reason reported by the shop. If `kind` is `importReduced`, the reason comes from the office instead.',
    ),
  kind: z
    .enum(['importRefunded', 'importReduced', 'undelivered'])
    .optional()
    .describe(
      'Present if an imported subscriber received a refund, or is billed for a smaller quantity than was imported, or if a change was not delivered.',
    ),
});

/** A paid invoice that a shop could not turn into an order, or that does not fit an import. */
export type UnusableInvoice = z.infer<typeof unusableInvoiceSchema>;
type Names = z.infer<typeof invoiceNamesSchema>;

/** Replaces a report's personal text. The flag keeps the report from being removed as a leftover of the erasure. */
const forErasedCustomer = {
  licensee: undefined,
  reason: 'The shop is billing a customer who was erased.',
  isAfterErasure: true,
};

const waitingFolder = `${folders.shop}/invoices`;
const waitingFile = (names: Names): string => `${waitingFolder}/${nameOf(names)}`;
const dismissedFile = (names: Names): string => `${folders.shop}/dismissed-invoices/${nameOf(names)}`;

/** The paid invoices that a shop can't use. A report only informs clerks: it grants nothing, and blocks no order. */
export class UnusableInvoices {
  readonly #store: OfficeStore;

  constructor(store: OfficeStore) {
    this.#store = store;
  }

  /** Stores a report, unless the office has the invoice's order or a clerk has dismissed it. Throws `BUSY`. */
  report({ refund, ...report }: z.infer<typeof invoiceReportSchema>): Promise<ShopAnswer['state']> {
    const { customer, reference } = report;
    return this.#store.exclusively(async () => {
      const owner = (await new SubscriptionNotes(this.#store).get(customer))?.continues ?? customer;
      const journal = await this.#store.journal({ customers: [owner] });
      const files = journal.customers.get(owner)?.licenses ?? [];
      const erasure = erasureIn(journal, owner);
      if (erasure !== undefined && isErasedOrder(erasure, reference)) return 'ignored';
      if (refund !== undefined && !isImportedSince(refund.paidAt, files)) return 'ignored';
      if (entryOf(reference, files) !== undefined) return 'recorded';
      const orders = await new ShopFiles(this.#store).waiting(owner, () => {});
      if (orders.some(({ order }) => order.reference === reference)) return 'waiting';
      if ((await this.#store.read(dismissedFile(report))) !== undefined) return 'ignored';
      await this.#save({
        ...report,
        reason: withoutAddresses(report.reason),
        ...(refund && { kind: 'importRefunded' }),
        ...(erasure && forErasedCustomer),
      });
      return 'waiting';
    }, report.customer);
  }

  /**
   * Reports that an imported subscriber is billed for less. The caller holds the customer's lock. A customer has one
   * such report at most, so it needs no limit, which would hold up paid renewals.
   */
  async reportReduction(report: Pick<UnusableInvoice, 'customer' | 'licensee' | 'reason'>): Promise<void> {
    const invoice = { at: this.#store.now(), ...report, reference: reductionReference, kind: 'importReduced' };
    if ((await this.#store.read(dismissedFile(invoice))) !== undefined) return;
    await writeJson(this.#store, waitingFile(invoice), invoice);
  }

  /** Removes an invoice's report, if there is one. */
  async withdraw(names: Names): Promise<void> {
    const file = waitingFile(names);
    if ((await this.#store.read(file)) === undefined) return;
    await this.#store.exclusively(() => this.#store.write(file, undefined), names.customer);
  }

  /** Ignores an invoice's reports from now on. The caller holds the customer's lock. Throws `ORDER_INVALID`. */
  async dismiss(names: Names): Promise<void> {
    const contents = await this.#store.read(waitingFile(names));
    if (contents === undefined) throw refusal({ code: 'noSuchWaitingOrder', ...names });
    await this.#store.write(dismissedFile(names), contents.toString());
    await this.#store.write(waitingFile(names), undefined);
  }

  async count(): Promise<number> {
    return (await namesIn(this.#store, waitingFolder)).length;
  }

  /** The invoices of one customer or of all, the oldest first. Throws `JOURNAL_INVALID` without `onDamaged`. */
  list(customer?: string, onDamaged?: OnDamaged): Promise<UnusableInvoice[]> {
    return readWaiting(this.#store, waitingFolder, { schema: unusableInvoiceSchema, customer, onDamaged });
  }

  /** Counts the shop's own reports, so that the reductions of a large import don't crowd them out. */
  async #countLimited(): Promise<number> {
    const isReduction = (name: string): boolean =>
      name === nameOf({ customer: name.replace(/\+.*/, ''), reference: reductionReference });
    return (await namesIn(this.#store, waitingFolder)).filter((name) => !isReduction(name)).length;
  }

  /** Takes the office's lock too, since the limit is for all customers. */
  #save(invoice: Omit<UnusableInvoice, 'at'>): Promise<void> {
    return this.#store.exclusively(async () => {
      const stored = await readJson(this.#store, waitingFile(invoice), unusableInvoiceSchema);
      if (stored === undefined && (await this.#countLimited()) >= unusableInvoicesMax)
        throw new LicError('BUSY', `${unusableInvoicesMax} invoices are already waiting for staff review.`, {
          retryable: true,
        });
      await writeJson(this.#store, waitingFile(invoice), { at: stored?.at ?? this.#store.now(), ...invoice });
    });
  }
}

/** Git has the reports, so an e-mail address in one could not be erased. */
function withoutAddresses(text: string): string {
  return text.replaceAll(/\S+/g, (word) => (word.includes('@') ? '…' : word));
}

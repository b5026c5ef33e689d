// A restored office can't tell a sale that is entered again from a new one. Only a pull shows that its pool runs already.

import { LicError } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import type { HostingPullBody } from '../hosting-protocol/hosting-pull.ts';
import { saleIn } from '../issuing/places/sale.ts';
import type { JournalEntry } from '../journal/entries.ts';
import {
  foundRevisionOf,
  type HostedSale,
  isHostedSale,
  isOwnFile,
  revisionOf,
  wasHosted,
} from '../sales/hosted-sale.ts';
import { isRepeatable } from '../sales/repeatable-sale.ts';
import { readSale } from '../sales/sales.ts';
import type { ServiceContext } from '../sales/service-context.ts';
import { lostReplacements, unsealReceipt } from './receipt.ts';

/**
 * Records what a pull shows that a restore has lost, and returns the sale as it is then. A repeat writes nothing.
 *
 * @throws `NEEDS_CLERK` until a sale that was entered again is approved. Its pool keeps the license that it has, since
 * further lost orders may have to be entered.
 */
export async function noteLosses(
  context: ServiceContext,
  known: HostedSale,
  body: HostingPullBody,
): Promise<HostedSale> {
  const hasNews = (await lostEntries(context, known, body)).length > 0;
  const sale = hasNews ? await recordLosses(context, known, body) : known;
  if (foundRevisionOf(sale.history) > 0 && (await context.restores.hasLostLines(sale)))
    throw new LicError(
      'NEEDS_CLERK',
      `The pool of ${sale.customer} has a license that the office has lost. Enter the lost orders, and run: lic office approve ${sale.customer}`,
    );
  return sale;
}

/** Whether a pool may have granted seats before this sale was recorded, although a process has no data of it. */
export async function mayHaveEarlierPool({ restores }: ServiceContext, sale: HostedSale): Promise<boolean> {
  if (!isRepeatable(sale)) return false;
  if (foundRevisionOf(sale.history) > 0) return true;
  const restore = await restores.notice();
  if (restore === undefined) return false;
  // If the hosting storage was lost with the office, its leases may outlast a quick approval.
  return !restore.isApproved || Date.parse(sale.start.at) < Date.parse(restore.at) + dayMs;
}

async function recordLosses(context: ServiceContext, known: HostedSale, body: HostingPullBody): Promise<HostedSale> {
  const { office, restores, startup, logger } = context;
  const { customer } = known;
  await startup.complete();
  await office.store.change(
    async (journal) => {
      const sale = saleIn(journal, customer);
      const entries = wasHosted(sale) ? await lostEntries(context, sale, body) : [];
      // This comes before the journal's line, so that no crash leaves a found pool that needs no approval.
      if (entries.some(({ type }) => type === 'label')) await restores.noteFoundPool(sale);
      return { entries, result: undefined };
    },
    { customers: [customer] },
  );
  logger.warn('a hosted pool reported changes that the office had lost', { customer });
  const sale = await readSale(office.store, customer);
  return wasHosted(sale) ? sale : known;
}

async function lostEntries(context: ServiceContext, sale: HostedSale, body: HostingPullBody): Promise<JournalEntry[]> {
  const { customer, label, history } = sale;
  const { knownFile } = body;
  if (knownFile === undefined || !isHostedSale(sale)) return [];
  const secret = await context.startup.secret();
  const at = context.office.store.now();
  const receipt = unsealReceipt(body.receipt, sale, secret);
  const replacements = receipt === undefined ? [] : lostReplacements(sale, receipt, { secret, at });
  const storedRevision = receipt?.revision ?? knownFile;
  if (await isEnteredAgain(context, sale, knownFile))
    return [{ type: 'label', at, customer, label, foundRevision: storedRevision }, ...replacements];

  // A new line would make the process accept an answer that it still ignores, and that may lack a renewal.
  const isIgnored = revisionOf(history) < storedRevision;
  if (replacements.length > 0 && isIgnored && (await context.restores.needsApproval(sale))) return [];
  return replacements;
}

async function isEnteredAgain({ restores }: ServiceContext, sale: HostedSale, knownFile: number): Promise<boolean> {
  if (!isRepeatable(sale) || isOwnFile(sale.history, knownFile)) return false;
  // The number of a file is its time, but the clock of the restored office may be behind that of the lost one.
  return knownFile < Date.parse(sale.start.at) || restores.isSoldAfterRestore(sale);
}

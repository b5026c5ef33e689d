// Who may move a hosted customer out. Only its server knows its administrators, so the pulls report their public keys.

import { errorMessage } from '@lic/interfaces';
import { type HostedAdmins, hostedAdminsSchema, isPresentAdmin } from '../../hosting-protocol/hosted-admins.ts';
import { saleIn } from '../../issuing/places/sale.ts';
import { firstAdminKeyOf } from '../../sales/first-administrator.ts';
import { type HostedSale, wasHosted } from '../../sales/hosted-sale.ts';
import type { ServiceContext } from '../../sales/service-context.ts';
import { folders, parseJsonDocument, readJson } from '../../store/documents.ts';
import { readMove, writeMove } from './move-document.ts';
import { openMoveOf } from './move-state.ts';

const documentOf = ({ label }: HostedSale): string => `${folders.admins}/${label}.json`;

/** The last report of a hosting process, if one was worth storing. */
export function readReport({ office }: ServiceContext, sale: HostedSale): Promise<HostedAdmins | undefined> {
  return readJson(office.store, documentOf(sale), hostedAdminsSchema);
}

/** Returns a test of whether a key has the role `admin`. Without a report, only the first administrator's has it. */
export async function readAdminTest(context: ServiceContext, sale: HostedSale): Promise<(key: string) => boolean> {
  const { store } = context.office;
  const admins = await readReport(context, sale);
  const officeKey = await firstAdminKeyOf(sale, await context.startup.secret());
  return (key) => isPresentAdmin(key, admins, { officeKey, nowMs: store.runtime.now() });
}

/** Stores a pull's report if it is news. A failure is only logged: the customer needs the answer, and each pull reports. */
export async function noteAdmins(context: ServiceContext, sale: HostedSale, reported: HostedAdmins): Promise<void> {
  const { store } = context.office;
  const document = documentOf(sale);
  const replacementFor = (contents: Buffer | undefined): string | undefined => {
    const stored = parseJsonDocument(contents, hostedAdminsSchema);
    return isNews(reported, stored, store.runtime.now()) ? `${JSON.stringify(reported)}\n` : undefined;
  };
  try {
    if (replacementFor(await store.read(document)) === undefined) return;
    await store.reviseExpendable(document, replacementFor);
    await dropRequestsOfRemoved(context, sale);
  } catch (error) {
    const fields = { customer: sale.customer, reason: errorMessage(error) };
    context.logger.warn("the keys of a hosted customer's administrators could not be stored", fields);
  }
}

function isNews(reported: HostedAdmins, stored: HostedAdmins | undefined, nowMs: number): boolean {
  // Most customers keep only their first administrator, and need no document.
  if (stored === undefined)
    return reported.ledgerVersionMin !== undefined || reported.keys.some(({ key }) => key !== reported.officeKey);
  // A report from the future comes from a wrong clock, and must not keep later ones out.
  const isOvertaken = reported.atMs < stored.atMs && stored.atMs <= nowMs;
  return !isOvertaken && comparisonKeyOf(reported) !== comparisonKeyOf(stored);
}

const comparisonKeyOf = ({ officeKey, keys, ledgerVersionMin, requiresKeys }: HostedAdmins): string =>
  JSON.stringify([officeKey, keys, ledgerVersionMin, requiresKeys]);

/** No clerk should be asked on behalf of a removed administrator. An accepted move is left to the process's check. */
async function dropRequestsOfRemoved(context: ServiceContext, known: HostedSale): Promise<void> {
  const { store } = context.office;
  if ((await readMove(store, known)).machines.length === 0) return;
  await store.exclusively(async (journal) => {
    const sale = saleIn(journal, known.customer);
    if (!wasHosted(sale) || openMoveOf(sale) !== undefined) return;
    const isAdmin = await readAdminTest(context, sale);
    const document = await readMove(store, sale);
    const machines = document.machines.filter(({ signer }) => signer === undefined || isAdmin(signer));
    if (machines.length < document.machines.length) await writeMove(store, { ...document, machines });
  }, known.customer);
}

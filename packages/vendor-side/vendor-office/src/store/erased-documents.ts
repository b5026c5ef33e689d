import { sha256Hex } from '@lic/core';
import * as z from 'zod';
import type { ErasureEntry } from '../journal/entries.ts';
import { folders, parseJsonDocument, readJson } from './documents.ts';
import type { OfficeStore } from './office-store.ts';

/** The part of a store that holds documents. */
export type Documents = Pick<OfficeStore, 'read' | 'write' | 'list'>;

/** Removes a customer's data from one folder. */
type Rule = (documents: Documents, folder: string, erasure: ErasureEntry) => Promise<void>;

/** The folders below `shop` whose documents are named `CUSTOMER+HASH.json`. */
export const shopOrderFolders = ['waiting', 'dismissed', 'invoices', 'dismissed-invoices'].map(
  (name) => `${folders.shop}/${name}`,
);

const holdsNoCustomer: Rule = () => Promise.resolve();

const named =
  (namesOf: (erasure: ErasureEntry) => readonly string[]): Rule =>
  async (documents, folder, erasure) => {
    for (const name of namesOf(erasure))
      if ((await documents.read(`${folder}/${name}`)) !== undefined)
        await documents.write(`${folder}/${name}`, undefined);
  };
const byName = (extension = ''): Rule => named(({ customer }) => [customer.toLowerCase() + extension]);
const byLabel = (extension = ''): Rule => named(({ labels }) => labels.map((label) => label + extension));
const inOwnFolder: Rule = (documents, folder, { customer }) => remove(documents, `${folder}/${customer}`, () => true);

/** The type demands a rule for each new folder. */
const rules: Record<keyof typeof folders, Rule> = {
  licenses: inOwnFolder,
  statements: inOwnFolder,
  shop: eraseFromShop,
  damaged: (documents, folder, { customer }) =>
    remove(documents, folder, (name) => name.replace(/^\w+-/, '') === `${customer.toLowerCase()}.jsonl`),
  firstFiles: byName(),
  firstStarts: byLabel(),
  figures: byLabel('.json'),
  admins: byLabel('.json'),
  generations: holdsNoCustomer,
  health: holdsNoCustomer,
  registrations: named(({ keyHashes }) => keyHashes.map((hash) => `${hash}.json`)),
  serverRequests: byName('.json'),
  moves: byName('.json'),
  movedKeys: byLabel('.json'),
  replacedServers: byName('.json'),
  overriddenOrders: noteOverridden,
  staff: holdsNoCustomer,
  signOuts: holdsNoCustomer,
  tokens: holdsNoCustomer,
  changes: eraseFromChanges,
  forms: eraseReceipts,
  emails: eraseAddresses,
  hosts: named(({ customer }) => [sha256Hex(customer).slice(0, 32)]),
  witnesses: byName(),
};

/**
 * Removes an erased customer's data from all documents. It needs only the entry, so it can be repeated after a crash,
 * and in a clone that has pulled the entry. The caller holds the customer's lock and the office's.
 */
export async function eraseDocuments(documents: Documents, erasure: ErasureEntry): Promise<void> {
  for (const [key, rule] of Object.entries(rules)) await rule(documents, folders[key as keyof typeof folders], erasure);
}

/**
 * Identifies the payments that wait for an erased customer, and that its erasure did not know of. Each mark has the time
 * of arrival and the document's name, which has no text apart from the customer's name.
 */
export async function unseenPayments(documents: Documents, { customer, origins }: ErasureEntry): Promise<string[]> {
  const schema = z.object({ at: z.iso.datetime(), order: z.object({ type: z.string() }).optional() });
  const isUnseen = (name: string): boolean =>
    name.startsWith(`${customer}+`) && !origins.some((hash) => name === `${customer}+${hash}.json`);
  const marks: string[] = [];
  for (const folder of [`${folders.shop}/waiting`, `${folders.shop}/invoices`])
    for (const name of (await documents.list(folder)).filter(isUnseen)) {
      const document = `${folder}/${name}`;
      const contents = await documents.read(document);
      if (contents === undefined) continue;
      // A damaged document may be a payment too.
      const { at, order } = parseJsonDocument(contents, schema) ?? {};
      if (order?.type === 'end' || order?.type === 'refund') continue;
      marks.push(at === undefined ? document : `${at} ${document}`);
    }
  return marks;
}

/** Whether a document is an invoice that the office has stored without personal text, because it knew of the erasure. */
export function isAfterErasure(contents: Buffer | undefined): boolean {
  return parseJsonDocument(contents, z.object({ isAfterErasure: z.literal(true) })) !== undefined;
}

async function remove(documents: Documents, folder: string, isErased: (name: string) => boolean): Promise<void> {
  for (const name of (await documents.list(folder)).filter(isErased))
    await documents.write(`${folder}/${name}`, undefined);
}

/** Lets a health check find the overridden orders without reading all journals. */
async function noteOverridden(documents: Documents, folder: string, erasure: ErasureEntry): Promise<void> {
  const { customer, overridden } = erasure;
  if (overridden === undefined) await remove(documents, folder, (name) => name === customer);
  else await documents.write(`${folder}/${customer}`, `${overridden.join('\n')}\n`);
}

async function eraseFromShop(documents: Documents, shop: string, { customer }: ErasureEntry): Promise<void> {
  for (const folder of shopOrderFolders) await remove(documents, folder, (name) => name.startsWith(`${customer}+`));
  const noteSchema = z.object({ buyerHash: z.string().regex(/^\w+$/) });
  const note = await readJson(documents, `${shop}/subscriptions/${customer}.json`, noteSchema);
  // Only the note leads to the buyer's folder, so it goes last.
  if (note !== undefined) await remove(documents, `${shop}/buyers/${note.buyerHash}`, (name) => name === customer);
  await remove(documents, `${shop}/subscriptions`, (name) => name === `${customer}.json`);
}

/** The audit trail keeps who has changed something, and when. */
async function eraseFromChanges(documents: Documents, folder: string, { customer }: ErasureEntry): Promise<void> {
  const name = customer.replaceAll('.', '\\.');
  const namesCustomer = new RegExp(`(?:^approved| of) ${name}$|^signed ${name}-(?:m[\\da-f]{12}|[\\d.]+) `);
  for (const file of await documents.list(folder)) {
    const change = await readJson(documents, `${folder}/${file}`, z.looseObject({ text: z.string() }));
    if (change === undefined || !namesCustomer.test(change.text)) continue;
    const erased = { ...change, text: 'changed a customer who has since been erased' };
    await documents.write(`${folder}/${file}`, `${JSON.stringify(erased)}\n`);
  }
}

/** A form's receipt has the URL that shows its outcome. */
async function eraseReceipts(documents: Documents, folder: string, { customer }: ErasureEntry): Promise<void> {
  const schema = z.array(z.looseObject({ outcome: z.string().optional() }));
  for (const file of await documents.list(folder)) {
    const receipts = (await readJson(documents, `${folder}/${file}`, schema)) ?? [];
    const kept = receipts.filter(({ outcome = '' }) => !outcome.split(/[=&#]/).slice(1).includes(customer));
    if (kept.length < receipts.length) await documents.write(`${folder}/${file}`, `${JSON.stringify(kept)}\n`);
  }
}

async function eraseAddresses(documents: Documents, folder: string, { customer }: ErasureEntry): Promise<void> {
  const table = `${folder}/${sha256Hex(customer).slice(0, 2)}`;
  const lines = (await documents.read(table))?.toString().split('\n') ?? [];
  const kept = lines.filter((line) => line.split(/[\t ]/, 1)[0] !== customer);
  if (kept.length < lines.length) await documents.write(table, kept.join('\n'));
}

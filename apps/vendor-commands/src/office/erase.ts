import { print } from '@lic/common/src/output/print.ts';
import { printUnconfirmed } from '@lic/common/src/output/unconfirmed.ts';
import { OfficeDirectory } from '@lic/vendor';
import { eraseCustomer, previewErasure } from '@lic/vendor/internal';
import type { ErasureEntry, OfficeStore } from '@lic/vendor/store';
import type { OfficeOptions } from './open-office.ts';
import { assertNotService, openLocalOffice } from './staff-api.ts';

/** Options of `lic office erase`. */
export interface EraseOptions extends OfficeOptions {
  readonly yes?: boolean;
  readonly json?: boolean;
}

/** `lic office erase CUSTOMER`. Exits with 2 if `--yes` is missing. */
export async function erase(customer: string, options: EraseOptions): Promise<number> {
  assertNotService(options.office, 'erase');
  await using local = await openLocalOffice(options);
  const { office, clerk } = local;
  if (options.yes !== true) {
    const { entry, overridden } = await previewErasure(office, customer);
    const consequences = [
      ...overridden.map(describeOverridden),
      `This permanently removes the orders, license files, statements, machines and e-mail address of ${customer}.`,
      "Its license key stops working, and its name can't be used again. Revocations and totals stay.",
      ...remainsOf(entry, office.store),
    ];
    return printUnconfirmed(consequences, options);
  }

  const { entry, isRepeat, overridden } = await eraseCustomer(office, customer, { by: clerk.name });
  const remains = remainsOf(entry, office.store);
  if (options.json === true) {
    print(JSON.stringify({ ok: true, customer, changed: !isRepeat, labels: entry.labels, remains, overridden }));
    return 0;
  }
  print(isRepeat ? `${customer} was already erased.` : `Erased ${customer}.`);
  for (const order of overridden) print(describeOverridden(order));
  print("\nThis command can't reach:");
  for (const line of remains) print(`  ${line}`);
  return 0;
}

function describeOverridden(order: string): string {
  return `The erasure has overridden another clone's order (${order}). Look it up in git's history or in your shop. If it was paid, refund it or sell it again under a new name.`;
}

/** Describes where a customer's data stays after an erasure. */
function remainsOf({ customer, labels }: ErasureEntry, store: OfficeStore): string[] {
  const inStore =
    store instanceof OfficeDirectory
      ? "Git's history and stashes keep the data. Other clones keep it until you commit and push, and they pull."
      : 'The database keeps deleted rows in its files until a vacuum, and in its write-ahead log.';
  return [
    `The name ${customer} stays in the office and in license ids, because revocations need it.`,
    inStore,
    "Backups, exports, imported files, the service's logs and your shop keep their own copies.",
    ...labels.map((label) => `The hosted pool keeps its data until you run: lic hosting erase ${label} --data DATA`),
  ];
}

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Office, type Order, Sales } from '@lic/vendor';
import { secretName } from '@lic/vendor/internal';
import { plain, print, printError } from '../../output/print.ts';
import { usageError } from '../../system/usage-error.ts';
import { carryOut, type IssueOptions } from './issue.ts';
import type { OfficeOptions } from './office.ts';

type SoldTerm = 'product' | 'for' | 'machines' | 'start' | 'maintenance' | 'termsOf' | 'licensee' | 'bindHosts';

/** Options of `lic sell`. */
export type SellOptions = Pick<
  IssueOptions,
  SoldTerm | 'supersedes' | 'reference' | 'note' | 'office' | 'key' | 'dryRun' | 'yes' | 'json'
>;

/** `lic sell CUSTOMER`. Exits with 2 if the plan has warnings that are not confirmed. */
export async function sell(customer: string, options: SellOptions): Promise<number> {
  const { office: path, product, key: _key, dryRun: _dryRun, yes: _yes, json, ...terms } = options;
  const order: Order = { ...terms, customer, products: product, sale: true };
  const office = new Office(path);
  const sales = new Sales(office);
  using _ = backupReminder(path);
  const sold =
    (await office.find(order)) === undefined
      ? await carryOut(await office.plan(order), options, (confirmed) => sales.sell(order, { confirmed }))
      : await sales.sell(order);
  if (typeof sold === 'number') return sold;
  const { entry, plan } = sold;
  if (json === true) {
    print(JSON.stringify({ ok: true, customer, key: sold.key, ...plan, repeated: plan === undefined }));
    return 0;
  }
  if (plan === undefined) print(`This reference was sold at ${entry.at}. Nothing new was recorded.`);
  print(`License key: ${sold.key}`);
  print(
    order.machines === undefined
      ? 'Send it with the URL of your service (lic office serve).\nThe customer runs on one server, or on each of three: sudo lic setup URL KEY --servers HOST[,HOST,HOST]'
      : 'The customer enters it in your product, which gets its license from your service (lic office serve).',
  );
  return 0;
}

/** Options of `lic office key`. */
export interface KeyOptions extends OfficeOptions {
  readonly replace?: boolean;
  readonly yes?: boolean;
  readonly json?: boolean;
}

/** `lic office key CUSTOMER`. */
export async function key(customer: string, { office, replace, yes, json }: KeyOptions): Promise<number> {
  const { hostId, trialDays } = await new Office(office).customer(customer);
  if (hostId !== undefined && trialDays === undefined && yes !== true)
    throw usageError(
      `${customer} has a single seat and no key. With a key, its product must activate to get renewals, and lic issue writes no more files. To give it one, add --yes.`,
    );
  using _ = backupReminder(office);
  const text = await new Sales(new Office(office)).key(customer, { replace });
  print(json === true ? JSON.stringify({ ok: true, customer, key: text }) : text);
  if (replace === true)
    printError(`The old key no longer works. Machines that it has activated go on: see lic customers ${customer}.`);
  return 0;
}

/** `lic office release CUSTOMER MACHINE`. */
export async function release(customer: string, machine: string, { office }: OfficeOptions): Promise<number> {
  const held = await new Sales(new Office(office)).release(customer, machine);
  print(plain(`Released ${machine}.`));
  if (held === undefined) return 0;
  print(
    `Its file may work ${held.heldUntil ? `until ${held.heldUntil}` : 'permanently'}, and counts as an early move.`,
  );
  if (held.isOffline)
    print(`To make later releases refuse it: lic office revoke ${customer} --license ${held.licenseId}`);
  return 0;
}

/** `lic office approve CUSTOMER`, or `--all`. */
export async function approve(
  customer: string | undefined,
  { office, all = false }: OfficeOptions & { readonly all?: boolean },
): Promise<number> {
  if (all === (customer !== undefined)) throw usageError('Name either one customer, or --all.');
  await new Sales(new Office(office)).approve(customer);
  print(`New machines of ${customer ?? 'all customers'} can activate at a service on this copy of the office.`);
  return 0;
}

/** Asks for a backup at the end of a command that has created the secret. */
function backupReminder(office: string): Disposable {
  const path = join(office, secretName);
  const isNew = !existsSync(path);
  return {
    [Symbol.dispose]() {
      if (isNew && existsSync(path))
        printError(
          `Note: Created ${path}, from which all license keys are derived. Git ignores it, so back it up now.`,
        );
    },
  };
}

import { Questions } from '@lic/common/src/command-line/questions.ts';
import { signerOf } from '@lic/common/src/keys/vendor-signer.ts';
import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { plural } from '@lic/runtime/internal/text';
import { type CallResult, updatesPerCallMax } from '@lic/vendor/internal';
import type { IssueOptions } from './issue.ts';
import { openStaffApi } from './staff-api.ts';

/** Options of `lic office update`. */
export interface UpdateOptions extends Pick<IssueOptions, 'office' | 'seats' | 'key' | 'signer' | 'dryRun' | 'yes'> {
  readonly despiteWarnings?: boolean;
}

type Planned = CallResult<'planUpdates'>['done'][number];

/** How many customers the preview names for a change without warnings. */
const namedMax = 5;

/** `lic office update PRODUCT`. Exits with 1 if a customer has failed, and with 2 if one is not confirmed. */
export async function update(product: string, options: UpdateOptions): Promise<number> {
  const { seats, key, dryRun = false, yes = false, despiteWarnings = false } = options;
  await using api = await openStaffApi(options);
  const { customers, damaged } = await api.call('outdated', { product, seats });
  for (const message of damaged) printError(plain(`Warning: ${message}`));
  const plans = await inBatches(customers, (some) => api.call('planUpdates', { product, seats, customers: some }));
  const hasFailed = damaged.length > 0 || plans.length < customers.length;
  preview(plans);
  if (customers.length === 0) print(`No customers need an update for ${product}.`);
  if (dryRun || plans.length === 0) return hasFailed ? 1 : 0;

  const chosen = plans.filter(({ warnings }) => despiteWarnings || warnings.length === 0);
  const isSigned = chosen.some((one) => one.isSigned);
  if (isSigned && key === undefined && !api.isRemote)
    throw usageError(
      "Some customers need a new license file. Specify the vendor's key with -k FILE, or use --dry-run.",
    );
  if (chosen.length > 0 && !yes && !(await isConfirmed(chosen.length))) {
    printError('Nothing was updated. To update without a prompt, add --yes.');
    return 2;
  }
  const signer = isSigned && key !== undefined ? await signerOf({ key, signer: options.signer }) : undefined;
  const shown = chosen.map(({ customer, digest }) => ({ customer, digest }));
  const updated = await inBatches(shown, (some) => api.call('update', { product, seats, plans: some }, signer));
  print(`Updated ${updated.length} of ${plural(customers.length, 'customer')}.`);
  if (isSigned)
    print(
      'Servers that pull updates download their files within a day, or with lic license pull. To send one: lic customers NAME -o FILE',
    );
  const skipped = plans.length - chosen.length;
  if (skipped > 0)
    printError(`Skipped ${plural(skipped, 'customer')} with warnings. To include them, add --despite-warnings.`);
  if (hasFailed || updated.length < chosen.length) return 1;
  return skipped > 0 ? 2 : 0;
}

/** Makes a call for each batch, and prints the failures. */
async function inBatches<Item, Result>(
  items: readonly Item[],
  call: (batch: Item[]) => Promise<Pick<CallResult<'update'>, 'failed'> & { readonly done: Result[] }>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let at = 0; at < items.length; at += updatesPerCallMax) {
    if (at > 0 && at % (10 * updatesPerCallMax) === 0) printError(`${at} of ${items.length}`);
    const { done, failed } = await call(items.slice(at, at + updatesPerCallMax));
    for (const { customer, reason } of failed) printError(plain(`Failed: ${customer}: ${reason}`));
    results.push(...done);
  }
  return results;
}

function preview(plans: readonly Planned[]): void {
  const byChange = new Map<string, string[]>();
  for (const { customer, change } of plans) {
    if (!byChange.has(change)) byChange.set(change, []);
    byChange.get(change)?.push(customer);
  }
  for (const [change, names] of byChange) {
    const named = `${names.slice(0, namedMax).join(', ')}${names.length > namedMax ? ', …' : ''}`;
    print(plain(`${plural(names.length, 'customer')} (${named}): ${change}`));
  }
  for (const { customer, warnings, cautions = [] } of plans)
    for (const warning of [...cautions, ...warnings]) printError(plain(`Warning: ${customer}: ${warning}`));
}

async function isConfirmed(count: number): Promise<boolean> {
  if (!process.stdin.isTTY) return false;
  using questions = new Questions(process.stdin);
  return await questions.confirm(`Update ${plural(count, 'customer')}?`);
}

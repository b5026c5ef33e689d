import { signerOf } from '@lic/common/src/keys/vendor-signer.ts';
import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { type CallInput, type CallResult, consoleCommand } from '@lic/vendor/internal';
import { carryOut, type IssueOptions } from './issue.ts';
import type { OfficeOptions, SecretOptions } from './open-office.ts';
import { checkLicenseOutput, writeOutput } from './output-file.ts';
import { openStaffApi } from './staff-api.ts';

type SoldTerm = 'product' | 'for' | 'machines' | 'start' | 'maintenance' | 'termsOf' | 'licensee' | 'bindHosts';

/** Options of `lic sell`. */
export type SellOptions = Pick<
  IssueOptions,
  SoldTerm | 'supersedes' | 'reference' | 'note' | 'key' | 'dryRun' | 'yes' | 'json'
> &
  SecretOptions & { readonly email?: string; readonly hosted?: boolean };

/** `lic sell CUSTOMER`. Exits with 2 if the plan has warnings that are not confirmed. */
export async function sell(customer: string, options: SellOptions): Promise<number> {
  const { office, secret, product, key: _key, dryRun: _dryRun, yes: _yes, json, ...terms } = options;
  const order: CallInput<'plan'> = { ...terms, customer, products: product, sale: true };
  await using api = await openStaffApi({ office, secret });
  const record = (confirmed?: boolean | string) => api.call('sell', { ...order, confirmed });
  const { issued } = await api.call('find', order);
  const sold = issued === undefined ? await carryOut(await api.call('plan', order), options, record) : await record();
  if (typeof sold === 'number') return sold;
  const { entry, plan, adminSecret, consoleUrl } = sold;
  if (json === true) {
    const secrets = { key: sold.key, adminSecret, consoleUrl };
    print(JSON.stringify({ ok: true, customer, ...secrets, ...plan, repeated: plan === undefined }));
    return 0;
  }
  if (plan === undefined)
    print(`A sale with this reference was already recorded at ${entry.at}. Nothing new was recorded.`);
  print(`License key: ${sold.key}`);
  print(nextStepAfter(order));
  printAdminAccess(sold);
  return 0;
}

/** Prints what a hosted customer's first administrator gets. Prints nothing for another sale. */
export function printAdminAccess({
  adminSecret,
  consoleUrl,
}: CallResult<'adminSecret'> | CallResult<'acceptOrder'>): void {
  if (adminSecret === undefined) return;
  print(`\nAdministrator's secret: ${adminSecret}`);
  print(consoleLine(consoleUrl));
  print("Send this secret only to the customer's administrator, who needs it to sign in.");
}

function consoleLine(consoleUrl: string | undefined): string {
  return consoleUrl === undefined
    ? `To open the console, run this with the URL of your service (lic office serve): ${consoleCommand}`
    : `Console: ${consoleUrl}`;
}

function nextStepAfter({ hosted, machines }: CallInput<'plan'>): string {
  if (hosted === true)
    return 'The customer enters the key in your product, on any number of machines. Those machines share the seats that you host with `lic hosting serve`.';
  return machines === undefined
    ? 'Send the key with the URL of your service (lic office serve).\nThe customer runs this command on a single server, or on each of three, as root or an administrator: lic setup URL KEY --servers HOST[,HOST,HOST]'
    : 'The customer enters the key in your product, which then downloads its license from your service (`lic office serve`).';
}

/** Options of `lic office key`. */
export interface KeyOptions extends SecretOptions {
  readonly replace?: boolean;
  readonly yes?: boolean;
  readonly json?: boolean;
}

/** `lic office key CUSTOMER`. */
export async function key(customer: string, { office, secret, replace, yes, json }: KeyOptions): Promise<number> {
  await using api = await openStaffApi({ office, secret });
  const secrets = await api.call(replace === true ? 'replaceKey' : 'key', { customer, confirmed: yes });
  print(json === true ? JSON.stringify({ ok: true, customer, ...secrets }) : secrets.key);
  if (replace !== true) return 0;
  const { record } = await api.call('customer', { customer });
  printError(
    record.isHosted === true
      ? 'The old key no longer works, and connections that use it will be closed within ten minutes. Every user needs the new key, except those who have a personal key.'
      : `The old key no longer works. Machines that are already activated keep working. To list them, run \`lic customers ${customer}\`.`,
  );
  return 0;
}

/** `lic office admin-secret CUSTOMER`. */
export async function adminSecret(customer: string, options: Omit<KeyOptions, 'yes'>): Promise<number> {
  const { office, secret, replace, json } = options;
  await using api = await openStaffApi({ office, secret });
  const access = await api.call(replace === true ? 'replaceAdminSecret' : 'adminSecret', { customer });
  print(json === true ? JSON.stringify({ ok: true, customer, ...access }) : `${access.adminSecret}`);
  if (json !== true) printError(consoleLine(access.consoleUrl));
  if (replace === true)
    printError(
      'The old secret stops working within ten minutes. The license key and the other administrators are unchanged.',
    );
  return 0;
}

/** `lic office email CUSTOMER ADDRESS`, or `--erase`. */
export async function email(
  customer: string,
  address: string | undefined,
  { office, erase = false }: OfficeOptions & { readonly erase?: boolean },
): Promise<number> {
  if (erase === (address !== undefined)) throw usageError('Specify either an address or --erase.');
  await using api = await openStaffApi({ office });
  await api.call('setEmail', { customer, email: address ?? null });
  print(`${erase ? 'Erased' : 'Set'} the e-mail address of ${customer}.`);
  return 0;
}

/** `lic office release CUSTOMER MACHINE`. */
export async function release(customer: string, machine: string, { office }: OfficeOptions): Promise<number> {
  await using api = await openStaffApi({ office });
  const { held } = await api.call('release', { customer, machine });
  print(plain(`Released ${machine}.`));
  if (held === undefined) return 0;
  print(
    `The machine's license file may keep working ${held.heldUntil ? `until ${held.heldUntil}` : 'permanently'}, so the release counts as an early move to another machine.`,
  );
  if (held.isOffline)
    print(
      `To make later releases of your product reject it: lic office revoke ${customer} --license ${held.licenseId}`,
    );
  return 0;
}

/** Options of `lic office file`. */
export interface FileOptions extends OfficeOptions, Pick<IssueOptions, 'key' | 'signer' | 'yes'> {
  readonly out: string;
}

/** `lic office file CUSTOMER MACHINE`. */
export async function file(customer: string, machine: string, options: FileOptions): Promise<number> {
  const { out, key: keyPath, signer: command } = options;
  await using api = await openStaffApi(options);
  await checkLicenseOutput(out, { ...options, customer });
  const signer = keyPath === undefined ? undefined : await signerOf({ key: keyPath, signer: command });
  const { license, keyId, until } = await api.call('machineFile', { customer, machine }, signer);
  await writeOutput(out, license);
  print(
    plain(
      `Wrote ${out}, signed with the key ${keyId}. The customer must install the file in the product on ${machine}.`,
    ),
  );
  print(
    `The file works ${until === null ? 'permanently' : `until ${until}`} without your service, and can't be recalled.`,
  );
  return 0;
}

/** `lic office approve CUSTOMER`, or `--all`. */
export async function approve(
  customer: string | undefined,
  { office, all = false }: OfficeOptions & { readonly all?: boolean },
): Promise<number> {
  if (all === (customer !== undefined)) throw usageError('Specify either one customer or --all.');
  await using api = await openStaffApi({ office });
  await (customer === undefined ? api.call('approveAll', {}) : api.call('approve', { customer }));
  print(`Approved: ${customer ?? 'all customers'} can now activate new machines.`);
  return 0;
}

import { Questions } from '@lic/common/src/command-line/questions.ts';
import { signerOf } from '@lic/common/src/keys/vendor-signer.ts';
import { print, printError } from '@lic/common/src/output/print.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { errorCode, errorMessage, LicError } from '@lic/interfaces';
import type { IssuedFile, IssuePlan, Order } from '@lic/vendor';
import type { OfficeOptions } from './open-office.ts';
import { checkLicenseOutput, writeOutput } from './output-file.ts';
import { readRequest } from './read-request.ts';
import { showPlan } from './show-plan.ts';
import { openStaffApi, type StaffApi } from './staff-api.ts';

/** Options of `lic issue`. */
export interface IssueOptions
  extends OfficeOptions,
    Omit<
      Order,
      'customer' | 'requests' | 'products' | 'rehost' | 'sale' | 'hosted' | 'period' | 'addMachines' | 'reduceMachines'
    > {
  readonly request?: readonly string[];
  readonly product?: Order['products'];
  readonly rehost?: string;
  readonly key?: string;
  readonly signer?: string;
  readonly out?: string;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  readonly json?: boolean;
}

/** `lic issue CUSTOMER`. Exits with 2 if the plan has warnings that are not confirmed. */
export async function issue(customer: string, options: IssueOptions): Promise<number> {
  const {
    office: _office,
    request = [],
    product,
    rehost,
    key,
    signer,
    out,
    dryRun,
    yes: _yes,
    json: _json,
    ...terms
  } = options;
  const order: Order = {
    ...terms,
    customer,
    products: product,
    requests: await Promise.all(request.map(readRequest)),
    rehost: rehost === undefined ? undefined : await readRequest(rehost),
  };
  await using api = await openStaffApi(options);
  if (out !== undefined) await checkLicenseOutput(out, { ...options, customer });
  const { issued: repeated } = await api.call('find', order);
  if (repeated !== undefined) return await deliver(repeated, options, api);

  // An order that can't be issued is refused before somebody types a passphrase.
  const planned = await api.call('plan', order);
  const isSigned = planned.plan.sale === undefined;
  if (isSigned && key === undefined && !api.isRemote && dryRun !== true)
    throw usageError("Specify the vendor's key with -k FILE, or use --dry-run.");
  if (!isSigned && out !== undefined) throw usageError(`${customer} activates with a key, so there is no file for -o.`);
  const issued = await carryOut(planned, options, async (confirmed) =>
    api.call(
      'issue',
      { ...order, confirmed },
      isSigned && key !== undefined ? await signerOf({ key, signer }) : undefined,
    ),
  );
  return typeof issued === 'number' ? issued : await deliver(issued, options, api);
}

/** Shows a plan, and records it once its warnings are confirmed. Returns the exit code if nothing was recorded. */
export async function carryOut<Result extends Pick<IssuedFile, 'plan'>>(
  { plan, digest }: { readonly plan: IssuePlan; readonly digest: string },
  options: IssueOptions,
  record: (confirmed: string | boolean | undefined) => Promise<Result>,
): Promise<Result | number> {
  const { dryRun, yes, json } = options;
  if (dryRun === true) return showUnissued(plan, options, 0);
  const mustAsk = plan.warnings.length > 0 && yes !== true;
  if (mustAsk && (json === true || !process.stdin.isTTY)) return showUnissued(plan, options, 2);
  if (mustAsk) {
    showPlan(plan);
    if (!(await isConfirmed(options))) return 2;
  }
  const result = await record(mustAsk ? digest : yes);
  if (!mustAsk && json !== true && result.plan !== undefined) showPlan(result.plan);
  return result;
}

async function isConfirmed({ cancel }: IssueOptions): Promise<boolean> {
  using questions = new Questions(process.stdin);
  return await questions.confirm(cancel === true ? 'Cancel the license?' : 'Issue it anyway?');
}

function showUnissued(plan: IssuePlan, { json }: IssueOptions, exitCode: 0 | 2): number {
  const outcome = exitCode === 0 ? { ok: true, dryRun: true } : { ok: false, code: 'NOT_CONFIRMED' };
  if (json === true) print(JSON.stringify({ ...outcome, ...plan }));
  else showPlan(plan);
  printError(`Nothing was issued.${exitCode === 0 ? '' : ' To issue it anyway, rerun the command with --yes.'}`);
  return exitCode;
}

async function deliver(issued: IssuedFile, options: IssueOptions, api: StaffApi): Promise<number> {
  const { json, dryRun, request } = options;
  const { hasFiles } = api;
  const { text, entry, plan } = issued;
  // No server or product takes the file of a cancellation, which has expired already.
  const isCancelled = entry.holdings.length === 0;
  const out = isCancelled ? undefined : options.out;
  const path = hasFiles ? issued.path : '';
  const where = `${path || entry.file}${out === undefined ? '' : `, with a copy in ${out}`}`;
  if (json === true)
    print(JSON.stringify({ ok: true, ...plan, file: entry.file, path, ids: entry.ids, repeated: plan === undefined }));
  else if (plan === undefined)
    print(
      `An order with this reference was already issued at ${entry.at}, as ${path || entry.file}. Nothing new was issued.`,
    );
  else if (entry.isHosted === true && isCancelled)
    print('Cancelled. The hosted server will disconnect its clients within ten minutes.');
  else if (entry.isHosted === true)
    print(
      `Recorded ${entry.file}. You don't need to send anything: the hosted server receives the license within ten minutes.`,
    );
  else if (plan.after.length === 0 && entry.sale !== undefined)
    print(
      'Cancelled. If the customer has offline machines, run `lic customers --revoked` to list the revoked licenses.',
    );
  else if (plan.after.length === 0)
    print(
      'Cancelled. Include the output of `lic customers --revoked` in the next release of your products, so that they reject the cancelled license.',
    );
  else if (entry.sale !== undefined)
    print(
      `Recorded ${entry.file}. ${entry.sale.machines === undefined ? 'The servers download it with lic setup' : 'Each machine downloads it at its next refresh'}.`,
    );
  else if (entry.servers.length === 0)
    print(`Issued ${where}. No server is needed: the product reads the file directly.`);
  else {
    const isForNewServers =
      ((entry.number === 1 ||
        (plan.before.length === 0 && request !== undefined && entry.reasons.includes('startOver'))) &&
        entry.adopted === undefined) ||
      (entry.reasons.includes('activate') && plan.licenses.every(({ terms }) => terms.supersedes === undefined)) ||
      entry.replaced?.length === entry.servers.length ||
      // A single server has grown into three.
      (entry.reasons.includes('rehost') && options.rehost === undefined);
    const next = isForNewServers ? 'lic init --license' : 'lic license add';
    // No pull changes the servers.
    if (isForNewServers || options.rehost !== undefined || !(await hasServersByKey(entry.customer, api)))
      print(`Issued ${where}. The customer runs: ${next} FILE`);
    else {
      print(
        `Issued ${where}. You don't need to send the file. Servers with automatic downloads enabled will fetch it within a day, or within an hour if a license is about to expire.`,
      );
      print(
        "If the new license reduces the customer's entitlements or is signed with a different key, the servers load it only after the customer's administrator approves the change.",
      );
      print(
        `To get it now, the customer can run this on a server, as root or an administrator: lic license pull (offline: ${next} FILE)`,
      );
    }
  }
  if (out !== options.out)
    printError(`Note: ${options.out} was not written, because a cancellation does not produce a license file.`);
  if (!hasFiles && !isCancelled && out === undefined && entry.sale === undefined && entry.isHosted !== true)
    printError(`Note: The file is in the office. To get the latest one: lic customers ${entry.customer} -o FILE`);
  // After the result is printed, so that a failure here does not look as if nothing was issued.
  if (out !== undefined && dryRun !== true && entry.sale === undefined)
    await writeOutput(out, text).catch((cause: unknown) => {
      const remedy = `The order was recorded, so don't repeat it. To get the file, run \`lic customers ${entry.customer} -o FILE\`.`;
      throw new LicError(errorCode(cause), `${errorMessage(cause)}. ${remedy}`, { cause });
    });
  return 0;
}

/** Never rejects, since the order is recorded already. */
async function hasServersByKey(customer: string, api: StaffApi): Promise<boolean> {
  const shown = await api.call('customer', { customer }).catch(() => undefined);
  return shown?.record.hasServersByKey === true;
}

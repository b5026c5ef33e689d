import { plain, print, printError, printTable, visible, writeOut } from '@lic/common/src/output/print.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { type Customer, type CustomerRecord, customersCsv, describeProducts, type Sale } from '@lic/vendor';
import { type CallResult, causeInWords, describeMachines, productLines, surplusWarnings } from '@lic/vendor/internal';
import type { OfficeOptions } from './open-office.ts';
import { checkLicenseOutput, writeOutput } from './output-file.ts';
import { openStaffApi, type StaffApi } from './staff-api.ts';

/** Options of `lic customers`. */
export interface CustomersOptions extends OfficeOptions {
  /** In days, or a date. */
  readonly ending?: number | string;
  readonly find?: string;
  readonly out?: string;
  readonly yes?: boolean;
  readonly csv?: boolean;
  readonly revoked?: boolean;
  readonly json?: boolean;
}

/** `lic customers [NAME]`: lists the customers or what is revoked, or shows one. Exits with 1 after a fork or damage. */
export async function customers(name: string | undefined, options: CustomersOptions): Promise<number> {
  if (options.find !== undefined && name !== undefined) throw usageError('Specify either a name or --find.');
  await using api = await openStaffApi(options);
  if (options.find !== undefined) return showFound(await api.call('search', { text: options.find }), options);
  const { customers: shown, damaged = [] } =
    name === undefined ? await showAll(api, options) : { customers: [await showOne(api, name, options)] };
  const warnings = [...shown.flatMap(({ fork }) => fork ?? []), ...damaged.map((message) => plain(message))];
  for (const warning of warnings) printError(`Warning: ${warning}`);
  // The list of what is revoked is right despite a fork, so a product's build need not fail. Damage fails it.
  return warnings.length > 0 && options.revoked !== true ? 1 : 0;
}

function showFound({ matches, isCut }: CallResult<'search'>, { json }: CustomersOptions): number {
  const rows = matches.map((one) => [
    one.customer,
    plain(one.licensee),
    one.state,
    one.until ?? '-',
    plain(one.matched),
  ]);
  if (json === true) print(JSON.stringify({ matches, isCut }));
  else if (rows.length === 0) print('No customer matches.');
  else printTable(['CUSTOMER', 'LICENSEE', 'STATE', 'UNTIL', 'FOUND BY'], rows);
  if (isCut) printError('Note: Not all matching customers are shown. Use a more specific search.');
  return 0;
}

async function showAll(
  api: StaffApi,
  { ending, csv, revoked, json, out }: CustomersOptions,
): Promise<CallResult<'customers'>> {
  if (out !== undefined) throw usageError('-o requires a customer: lic customers NAME -o FILE.');
  const isDate = typeof ending === 'string';
  const { customers: list, damaged } = await api.call(
    'customers',
    isDate ? { endingBy: ending } : { endingDays: ending },
  );
  if (revoked === true) print(JSON.stringify(await api.call('revoked', {}), null, json === true ? 0 : 2));
  else if (json === true) printJson(list);
  else if (csv === true) writeOut(customersCsv(list));
  else if (list.length > 0 || damaged !== undefined) printList(list);
  else if (ending === undefined) print('No customers yet.');
  else print(`No license expires ${isDate ? `by ${ending}` : `within ${ending} days`}.`);
  return { customers: list, ...(damaged && { damaged }) };
}

/** Prints in pieces, because one string and its copies would take more memory than the list does. */
function printJson(list: readonly Customer[]): void {
  writeOut('{"customers":[');
  for (const [at, one] of list.entries()) writeOut(`${at === 0 ? '' : ','}${visible(JSON.stringify(one))}`);
  print(']}');
}

function printList(list: readonly Customer[]): void {
  printTable(
    ['CUSTOMER', 'LICENSEE', 'STATE', 'UNTIL', 'REHOSTS', 'RECOVERIES', 'PRODUCTS'],
    list.map((one) => [
      one.customer,
      plain(one.licensee),
      one.state,
      one.until ?? '-',
      String(one.rehosts),
      String(one.recoveries),
      plain(describeProducts(one)),
    ]),
  );
}

async function showOne(api: StaffApi, name: string, options: CustomersOptions): Promise<Customer> {
  const { ending, csv, revoked, json, out, yes } = options;
  if ((ending ?? revoked) !== undefined)
    throw usageError('--ending and --revoked apply to all customers. Omit the name.');
  const shown = await api.call('customer', { customer: name });
  const { record, sale, email, seatUse, replacedServers } = shown;
  if (out !== undefined) {
    if (record.state === 'cancelled') throw usageError(`${name} is cancelled, so there is no file to send.`);
    const { text } = await api.call('lastFile', { customer: name });
    await checkLicenseOutput(out, { office: options.office, customer: name, yes });
    await writeOutput(out, text);
  }
  if (json === true)
    print(
      JSON.stringify({
        ...record,
        email,
        label: sale?.label,
        seatUse,
        machines: sale?.machines,
        needsApproval: sale?.needsApproval,
        replacedServers,
      }),
    );
  else if (csv === true) writeOut(customersCsv([record]));
  else if (out === undefined) printRecord(shown);
  else print(`Wrote ${out}, a copy of ${record.file}. Nothing new was issued.`);
  return record;
}

function printMachines(machines: Sale['machines']): void {
  printTable(
    ['MACHINE', 'NAME', 'ACTIVATED', 'LICENSE', 'STATE'],
    machines.map(({ id, name, activatedAt, licenseId, isOffline, isReleased, heldUntil, usedBy }) => {
      const state = isReleased ? `released, held ${heldUntil ? `until ${heldUntil}` : 'permanently'}` : 'active';
      const shared = usedBy === undefined ? '' : `, used by at least ${usedBy} machines`;
      return [id, plain(name), activatedAt.slice(0, 10), licenseId, `${state}${isOffline ? ', offline' : ''}${shared}`];
    }),
  );
  print('');
}

function printSeatUse(use: CallResult<'customer'>['seatUse']): void {
  if (use === undefined) {
    print('The hosted server has not reported any usage yet.\n');
    return;
  }
  if (use.features.length === 0) {
    print('The hosted server has no seats.\n');
    return;
  }
  printTable(
    ['FEATURE', 'IN USE', 'PEAK IN 30 DAYS', 'DENIALS IN 30 DAYS'],
    use.features.map(({ feature, licensed, inUse, peak, denials }) => [
      plain(feature),
      licensed === 0 ? String(inUse) : `${inUse} of ${licensed}`,
      String(peak),
      String(denials),
    ]),
  );
  for (const warning of surplusWarnings(use)) print(plain(warning));
  print(`As of ${use.at.slice(0, 16).replace('T', ' ')} UTC. The hosted server reports changes within ten minutes.\n`);
}

function printRecord({ record, sale, email, seatUse, replacedServers = [] }: CallResult<'customer'>): void {
  const { customer, licensee, state, until, servers, hostId = 'any machine', file, keyId } = record;
  const machines = describeMachines(record);
  const ownMachines = servers.length === 0 ? [hostId] : servers.map(({ name, address }) => `${address} (${name})`);
  const waitingPart = record.isHosted === true ? 'the hosted pool' : 'new machines';
  const facts = {
    Customer: [licensee === customer ? customer : `${customer} (${licensee})`],
    'E-mail': email === undefined ? [] : [email],
    State: [state],
    Until: [until ?? '-'],
    Products: productLines(record, 'command'),
    'Runs on': machines === undefined ? ownMachines : [machines],
    Label: sale?.label === undefined ? [] : [sale.label],
    'Last file': record.sale === undefined ? [`${file}, signed with key ${keyId}`] : [],
    Replaced: replacedServers.map((server) => causeInWords({ code: 'replacedServerPulls', ...server }, 'command')),
    Restored: sale?.needsApproval
      ? [`this copy of the office serves ${waitingPart} only after you run: lic office approve ${customer}`]
      : [],
  };
  for (const [label, lines] of Object.entries(facts))
    for (const [at, line] of lines.entries()) print(plain(`${(at === 0 ? label : '').padEnd(11)}${line}`));
  print('');
  if (sale !== undefined && sale.machines.length > 0) printMachines(sale.machines);
  if (record.isHosted === true) printSeatUse(seatUse);
  printHistory(record);
}

function printHistory({ history, actions = [] }: CustomerRecord): void {
  const items: Omit<CustomerRecord['history'][number], 'type'>[] = [...history, ...actions];
  // Releases up to 0.5.0 record no author.
  const author = (text: string): string[] => (items.some(({ by }) => by !== undefined) ? [plain(text)] : []);
  printTable(
    ['DATE', ...author('BY'), 'FILE', 'REFERENCE', 'WHAT'],
    items
      .sort((a, b) => Date.parse(a.at) - Date.parse(b.at))
      .flatMap(({ at, by = '-', name = '-', reference = '-', text, note, isTakenBack }) => {
        const [first, ...more] = [...text.split('; '), ...(note === undefined ? [] : [`note: ${note}`])];
        const what = plain(`${isTakenBack === true ? '(undone) ' : ''}${first}`);
        const row = [at.slice(0, 10), ...author(by), name, plain(reference), what];
        return [row, ...more.map((line) => ['', ...author(''), '', '', plain(`  ${line}`)])];
      }),
  );
}

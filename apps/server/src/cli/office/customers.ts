import {
  type Customer,
  type CustomerRecord,
  customersCsv,
  describeProducts,
  Office,
  type Sale,
  Sales,
} from '@lic/vendor';
import { plain, print, printError, printTable, visible, writeOut } from '../../output/print.ts';
import { usageError } from '../../system/usage-error.ts';
import type { OfficeOptions } from './office.ts';
import { checkLicenseOutput, writeOutput } from './output-file.ts';
import { describeMachines } from './show-plan.ts';

/** Options of `lic customers`. */
export interface CustomersOptions extends OfficeOptions {
  /** In days, or a date. */
  readonly ending?: number | string;
  readonly out?: string;
  readonly yes?: boolean;
  readonly csv?: boolean;
  readonly revoked?: boolean;
  readonly json?: boolean;
}

/** `lic customers [NAME]`: lists the customers or what is revoked, or shows one. Exits with 1 after a fork. */
export async function customers(name: string | undefined, options: CustomersOptions): Promise<number> {
  const office = new Office(options.office);
  const shown = name === undefined ? await showAll(office, options) : [await showOne(office, name, options)];
  const forks = shown.flatMap(({ fork }) => fork ?? []);
  for (const fork of forks) printError(`Warning: ${fork}`);
  // The list of what is revoked is right despite a fork, so a product's build need not fail.
  return forks.length > 0 && options.revoked !== true ? 1 : 0;
}

async function showAll(office: Office, { ending, csv, revoked, json, out }: CustomersOptions): Promise<Customer[]> {
  if (out !== undefined) throw usageError('-o needs a customer: lic customers NAME -o FILE.');
  const isDate = typeof ending === 'string';
  const list = await office.customers(isDate ? { endingBy: ending } : { endingDays: ending });
  if (revoked === true) print(JSON.stringify(await office.revoked(), null, json === true ? 0 : 2));
  else if (json === true) printJson(list);
  else if (csv === true) writeOut(customersCsv(list));
  else if (list.length > 0) printList(list);
  else if (ending === undefined) print('No customers yet.');
  else print(`No license ends ${isDate ? `by ${ending}` : `within ${ending} days`}.`);
  return list;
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

async function showOne(office: Office, name: string, options: CustomersOptions): Promise<Customer> {
  const { ending, csv, revoked, json, out, yes } = options;
  if ((ending ?? revoked) !== undefined)
    throw usageError('--ending and --revoked are for all customers. Leave out the name.');
  const record = await office.customer(name);
  if (out !== undefined) {
    const { text } = await office.lastFile(name);
    await checkLicenseOutput(out, { office: options.office, customer: name, yes });
    await writeOutput(out, text);
  }
  const sale = record.sale && (await new Sales(office).sale(name));
  if (json === true) print(JSON.stringify({ ...record, machines: sale?.machines, needsApproval: sale?.needsApproval }));
  else if (csv === true) writeOut(customersCsv([record]));
  else if (out === undefined) printRecord(record, sale);
  else print(`Wrote ${out}, a copy of ${record.file}. Nothing new was issued.`);
  return record;
}

function printMachines(machines: Sale['machines']): void {
  printTable(
    ['MACHINE', 'NAME', 'ACTIVATED', 'LICENSE', 'STATE'],
    machines.map(({ id, name, activatedAt, licenseId, isOffline, isReleased, heldUntil }) => {
      const state = isReleased ? `released, held ${heldUntil ? `until ${heldUntil}` : 'permanently'}` : 'active';
      return [id, plain(name), activatedAt.slice(0, 10), licenseId, `${state}${isOffline ? ', offline' : ''}`];
    }),
  );
  print('');
}

function printRecord(record: CustomerRecord, sale: Sale | undefined): void {
  const { customer, licensee, state, until, servers, hostId = 'any machine', file, keyId, history } = record;
  const facts = {
    Customer: [licensee === customer ? customer : `${customer} (${licensee})`],
    State: [state],
    Until: [until ?? '-'],
    Products: describeProducts(record).split('; '),
    'Runs on': servers.length === 0 ? [hostId] : servers.map(({ name, address }) => `${address} (${name})`),
    'Last file': [`${file}, signed with key ${keyId}`],
    ...(record.sale && { 'Runs on': [describeMachines(record.sale)], 'Last file': [] }),
    Restored: sale?.needsApproval ? [`this copy serves new machines only after: lic office approve ${customer}`] : [],
  };
  for (const [label, lines] of Object.entries(facts))
    for (const [at, line] of lines.entries()) print(plain(`${(at === 0 ? label : '').padEnd(11)}${line}`));
  print('');
  if (sale !== undefined && sale.machines.length > 0) printMachines(sale.machines);
  printTable(
    ['DATE', 'FILE', 'REFERENCE', 'WHAT'],
    history.flatMap(({ at, name = '-', reference = '-', text, note, isTakenBack }) => {
      const [first, ...more] = [...text.split('; '), ...(note === undefined ? [] : [`note: ${note}`])];
      const row = [
        at.slice(0, 10),
        name,
        plain(reference),
        plain(`${isTakenBack === true ? '(taken back) ' : ''}${first}`),
      ];
      return [row, ...more.map((line) => ['', '', '', plain(`  ${line}`)])];
    }),
  );
}

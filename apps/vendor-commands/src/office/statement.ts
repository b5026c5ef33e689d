import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readText } from '@lic/common/src/files/read-file.ts';
import { plain, print, printError, printTable, style } from '@lic/common/src/output/print.ts';
import { momentText } from '@lic/common/src/output/readable.ts';
import { askAdmin, tokenMissing } from '@lic/common/src/remote/requests.ts';
import { resolveAccess, resolveServers, type ServerListOptions } from '@lic/common/src/remote/server-list.ts';
import { asInvoker } from '@lic/common/src/system/as-owner.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import type { Statement } from '@lic/core';
import { formatStatement, incompleteReasons, parseBySchema, statementSchema } from '@lic/core/internal';
import { errorCode, isLicError, LicError } from '@lic/interfaces';
import { plural } from '@lic/runtime/internal/text';
import { readerLimits } from '@lic/server/src/daemon/usage-process.ts';
import type { OfficeOptions } from './open-office.ts';
import { checkOutput, writeOutput } from './output-file.ts';
import { openStaffApi } from './staff-api.ts';

/** Options of `lic statement`. */
export interface StatementOptions extends ServerListOptions {
  readonly month?: string;
  readonly out?: string;
  readonly json?: boolean;
}

/** `lic statement --month MONTH`. Exits with 1 if the statement is incomplete. */
export async function writeStatement(options: StatementOptions): Promise<number> {
  const { month, out = `statement-${month}.json`, json } = options;
  if (month === undefined) throw usageError('Specify the month, for example --month 2026-11.');
  await checkOutput(out, 'statement');
  const statement = await bestStatement(month, options);
  await writeOutput(out, formatStatement(statement));
  const ok = statement.incomplete.length === 0;
  if (json === true) print(JSON.stringify({ ok, file: out, statement }));
  else {
    showTotals(`Statement for ${month}`, statement);
    for (const reason of statement.incomplete)
      printError(`Incomplete (${reason}): ${incompleteReasons[reason]} The figures may be too low.`);
    print(`Wrote ${out}.${ok ? ' Send it to the vendor.' : ''} The statement contains no user, host or project names.`);
  }
  return ok ? 0 : 1;
}

/** Each server has its own copy of the record, so the next one is asked if records are missing. */
async function bestStatement(month: string, options: ServerListOptions): Promise<Statement> {
  const access = { ...(await resolveAccess(options)), answerTimeoutMs: 2 * readerLimits.ms };
  let best: Statement | undefined;
  const errors: unknown[] = [];
  for (const server of await resolveServers(options)) {
    if (server.token === undefined) continue;
    try {
      const { result } = await askAdmin([server], access, { verb: 'statement', month });
      const statement = parseBySchema(statementSchema(), result);
      if (statement.incomplete.every((reason) => reason === 'MONTH_NOT_OVER')) return statement;
      if (best === undefined || statement.from < best.from) best = statement;
    } catch (error) {
      errors.push(error);
    }
  }
  if (best !== undefined) return best;
  // One server's admin token is refused by the others, and a server that is down says nothing about the record.
  const rank = (error: unknown): number =>
    ['UNAUTHORIZED', 'DIAL'].findIndex((code) => errorCode(error).startsWith(code));
  const [error = tokenMissing()] = errors.sort((a, b) => rank(a) - rank(b));
  if (isLicError(error, 'ADMIN_FAILED') && typeof error.details['reason'] === 'string')
    throw new LicError(error.details['reason'], error.message, { cause: error });
  throw error;
}

/** `lic statement check FILE`. Exits with 1 if there are findings. */
export async function checkStatement(
  file: string,
  { office, json }: OfficeOptions & { readonly json?: boolean },
): Promise<number> {
  await using api = await openStaffApi({ office });
  const text = await asInvoker(() => readText(file, fileKinds.statement));
  const checked = await api.call('statement', { text, source: file });
  const { customer, statement, path, repeated, findings, notes } = checked;
  const ok = findings.length === 0;
  if (json === true) print(JSON.stringify({ ok, ...checked }));
  else {
    showTotals(`Statement of ${customer} for ${statement.month}`, statement);
    for (const note of notes) print(`Note: ${note}`);
    for (const { code, message } of findings) print(`${style('yellow', code)}: ${message}`);
    const count = ok ? 'No findings' : plural(findings.length, 'finding');
    print(`${count}. ${repeated ? 'Already filed' : 'Filed'} as ${path}.`);
  }
  return ok ? 0 : 1;
}

function showTotals(title: string, statement: Statement): void {
  const { from, to, seats, units, recoveries, licenses, instance, head } = statement;
  print(`${style('bold', title)}: ${momentText(from)} to ${momentText(to)}\n`);
  const showRows = (head: readonly string[], rows: readonly (readonly (string | number)[])[]): void => {
    if (rows.length === 0) return;
    printTable(
      ['FEATURE', 'VERSION', ...head],
      rows.map((row) => row.map(String)),
    );
    print('');
  };
  showRows(
    ['PEAK', 'SEAT HOURS', 'OVERDRAFT PEAK', 'OVERDRAFT HOURS'],
    seats.map((one) => [one.feature, one.version, one.peak, one.seatHours, one.overdraftPeak, one.overdraftHours]),
  );
  showRows(
    ['UNITS', 'OVERDRAFT'],
    units.map((one) => [one.feature, one.version, one.used, one.overdraft]),
  );
  if (seats.length + units.length === 0) print('No usage was recorded.\n');
  print(`Recoveries  ${recoveries}`);
  print(`Licenses    ${plain([...new Set(licenses.flatMap(({ ids }) => ids))].join(', '))}`);
  print(`Instance    ${instance}`);
  print(`Head        ${head.record}:${head.hash}\n`);
}

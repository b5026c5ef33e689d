import { plain, print, printError, style } from '@lic/common/src/output/print.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { checkUsage, type Period, type UsageVerdict } from '@lic/core';
import type { TablePage, Usage } from '@lic/protocol/api';
import { summaryTables } from '@lic/protocol/internal';
import { runtime } from '@lic/runtime';
import { plural } from '@lic/runtime/internal/text';
import { advise, CapacityReport, type SummaryTable, TablePages } from '@lic/usage';
import { type Shift, usageSummaryOf } from '@lic/usage/internal';
import type { SortColumn } from './feature-order.ts';
import { type Fields, type FigureSource, openFigures } from './figure-source.ts';
import { parseSelection, type SelectionOptions } from './record-selection.ts';
import { isVerified, openRecord } from './record-source.ts';
import { reportActions, verdictJson } from './report.ts';
import { withSecondPass } from './second-pass.ts';
import { showOmissions } from './show-omissions.ts';
import { showSummary } from './show-summary.ts';
import { unverifiedText, warnIfNotValid } from './show-verdict.ts';
import { writeCsv } from './whole-file.ts';

/** Options of `lic report`. */
export interface ReportOptions extends SelectionOptions {
  readonly per: Period;
  readonly sort: SortColumn;
  readonly target?: number;
  readonly reasons?: boolean;
  readonly user?: string;
  readonly group?: string;
  readonly csv?: string;
  readonly out?: string;
  /** Whether all records are read and verified. Default: for JSON, and if the record is small. */
  readonly verify?: boolean;
  /** Lists the administrative actions instead. */
  readonly acts?: boolean;
}

type Selection = Omit<Fields<'usageTable'>, 'table'>;

/** `lic report [PATH…]`: prints all features with advice, who pays, and denials, waits and users. */
export async function report(paths: readonly string[], options: ReportOptions): Promise<number> {
  if (options.acts === true) return reportActions(paths, options);
  const { json = false, mask, license, verify } = options;
  const selection = selectionOf(options);
  const source = await openFigures(paths, options);
  // Summaries have real names, and don't know the license of `--license`.
  const mayBeQuick = source !== undefined && mask !== true && license === undefined;
  if (mayBeQuick && !(verify ?? (json || (await source.isSmall())))) {
    const isDone = await quickReport(source, selection, options);
    if (isDone) return 0;
  }
  const { usage, verdict, holds } = await withSecondPass({ isRepeatable: !paths.includes('-') }, (shifts) =>
    readWhole(paths, { selection, shifts }, options),
  );
  // The records that name the license, the groups and the prices may have been deleted. The summaries still know them.
  const isPartial = mayBeQuick && (verdict.first?.record ?? 1) > 1;
  const summed = isPartial ? await source.summary({ ...selection, detail: detailOf(options) }) : usage;
  await show(summed ?? usage, { selection, verdict, holds }, options);
  if (summed === undefined) printError(withoutSummaries);
  warnIfNotValid(verdict);
  if (!holds && verdict.broken === null) printError(unverifiedText);
  return holds ? 0 : 1;
}

function tableOf({ csv }: ReportOptions): SummaryTable | undefined {
  const table = summaryTables.find((name) => name === csv);
  if (table !== csv) throw usageError(`--csv must be one of ${summaryTables.join(', ')}, not ${JSON.stringify(csv)}.`);
  return table;
}

function selectionOf(options: ReportOptions): Selection {
  const { from, to, zone, per, target, user, group, feature = [], out, json, mask } = options;
  parseSelection(options);
  const csv = tableOf(options);
  if (csv !== undefined && json === true) throw usageError('Use either --csv or --json.');
  if (csv === undefined && out !== undefined) throw usageError('-o requires --csv TABLE.');
  if (csv === 'heat' && feature.length !== 1) throw usageError('--csv heat requires exactly one --feature.');
  if (mask === true && (user ?? group) !== undefined)
    throw usageError('--mask cannot be combined with --user or --group.');
  const features = csv === 'heat' ? { feature: feature[0] } : feature.length > 0 && { features: [...feature] };
  return { from, to, zone, per, target, user, group, ...features };
}

/** The text lists no idle periods, and most tables list no periods at all. */
const detailOf = ({ json, csv }: ReportOptions): 'paged' | 'used' =>
  json === true || csv === 'periods' ? 'paged' : 'used';

/** A period without records, whose summary costs nothing. */
const afterAllRecords = { from: '9999-01-01' };

/**
 * Returns false, and prints nothing, if the servers can't give the whole summary, or if the chain is broken: only the
 * records can say where.
 */
async function quickReport(source: FigureSource, selection: Selection, options: ReportOptions): Promise<boolean> {
  const table = tableOf(options);
  const { out } = options;
  const wanted: Fields<'usageSummary'> =
    table === undefined ? { ...selection, detail: detailOf(options) } : afterAllRecords;
  const usage = await source.summary({ ...wanted, check: 'chain' });
  if (usage === undefined || usage.isChainBroken === true) return false;
  if (table === undefined) await show(usage, { selection }, options);
  else await writeTable(out, (after) => source.table({ ...selection, table, after }));
  return true;
}

async function readWhole(
  paths: readonly string[],
  { selection, shifts }: { readonly selection: Selection; readonly shifts: readonly Shift[] | undefined },
  options: ReportOptions,
) {
  const { mask } = parseSelection(options);
  const { lines, trust, isLive } = await openRecord(paths, options);
  // If the record comes from the servers, seats in use are counted up to the present. With files, nothing is known
  // after the last record.
  const nowMs = paths.length === 0 ? runtime.now() : 0;
  const figures = new CapacityReport({ ...selection, detail: detailOf(options), isWhole: true, nowMs }, shifts);
  let files = trust.licenses;
  const verdict = await checkUsage(lines, {
    ...trust,
    visit: (line) => {
      if (line === undefined) return;
      if (files !== undefined) figures.take({ n: line.n - 1, at: line.at, kind: 'license', licenseHash: '', files });
      files = undefined;
      const record = mask?.(line) ?? line;
      figures.take(record);
    },
  });
  const usage = figures.end();
  const holds = options.verify === true ? isVerified(verdict, { trust, isLive }) : verdict.broken === null;
  const isEverybody = (selection.user ?? selection.group) === undefined;
  return { usage: isEverybody ? advise(usage, figures.pricedPast) : usage, verdict, holds };
}

async function writeTable(path: string | undefined, read: (after?: string) => Promise<TablePage>): Promise<void> {
  await writeCsv(path, async (after) => {
    const page = await read(after);
    if (page.next === undefined) showOmissions(page);
    return page;
  });
}

const withoutSummaries =
  'The oldest records were deleted, and the servers could not summarize the rest. Unused features, groups and prices may be missing.';

const onlyHashesVerified = 'Verified: the chain of records is unbroken. Add --verify to check its signatures too.';

async function show(
  usage: Usage,
  {
    selection,
    verdict,
    holds,
  }: { readonly selection: Selection; readonly verdict?: UsageVerdict; readonly holds?: boolean },
  options: ReportOptions,
): Promise<void> {
  const table = tableOf(options);
  const { out, json, feature = [] } = options;
  const unknown = feature.filter((name) => !usage.features.some((use) => use.feature === name));
  if (unknown.length > 0 && usage.from !== null)
    printError(`These features were not licensed in the report period: ${plain(unknown.join(', '))}.`);
  if (table !== undefined) {
    const pages = new TablePages(async () => usage);
    return writeTable(out, (after) => pages.page({ ...selection, table, after, nowMs: 0 }));
  }
  if (json === true) {
    const { zone, target, features, groups, projects, costs, longHolds, cut, omitsIdlePeriods } = usage;
    const record = verdict === undefined ? null : verdictJson(verdict, holds);
    return print(
      JSON.stringify({
        ...usageSummaryOf(usage),
        zone,
        target,
        features,
        groups,
        projects,
        costs,
        longHolds,
        cut,
        omitsIdlePeriods,
        record,
      }),
    );
  }
  showSummary(usage, options);
  showOmissions({ folded: usage.folded });
  if (holds === false) return;
  print('');
  print(style('dim', verdict === undefined ? onlyHashesVerified : verifiedText(verdict)));
}

const verifiedText = ({ valid, records }: UsageVerdict): string =>
  `Verified: the chain of ${plural(records, 'record')} is unbroken${valid ? ' and signed' : ''}.`;

import { stat } from 'node:fs/promises';
import { whyNoFile } from '@lic/common/src/files/read-file.ts';
import type { AdminOptions } from '@lic/common/src/remote/admin.ts';
import { tokenMissing } from '@lic/common/src/remote/requests.ts';
import { resolveAccess, resolveServers } from '@lic/common/src/remote/server-list.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { parseBySchema } from '@lic/core/internal';
import { isLicError } from '@lic/interfaces';
import type { AdminRequest, Query } from '@lic/protocol';
import type { Estimate, TablePage, Usage, UsageCurve } from '@lic/protocol/api';
import { joinPages, verbResults } from '@lic/protocol/internal/api';
import { runtime } from '@lic/runtime';
import { filesOf } from '@lic/usage/internal';
import { directoryReader, withEstimates } from '@lic/usage/node';
import { TriadLink } from '../admin/triad-link.ts';

/** A record of this size is read and verified in less than a second. */
export const smallRecord = { recordsMax: 20_000, bytesMax: 6 * 1024 * 1024 } as const;

/** The fields of a query besides its verb. */
export type Fields<Verb extends Query<'usageSummary' | 'usageTable' | 'usageCurve' | 'usageEstimate'>['verb']> = Omit<
  Query<Verb>,
  'verb'
>;

/** Answers from the summaries of a record, without verifying it. */
export interface FigureSource {
  isSmall(): Promise<boolean>;
  /** The time up to which the record is complete, UTC milliseconds. */
  endMs(): Promise<number>;
  /** Has all rows. Undefined if the servers can't give them, so that the records must be read. */
  summary(query: Fields<'usageSummary'>): Promise<Usage | undefined>;
  table(query: Fields<'usageTable'>): Promise<TablePage>;
  curve(query: Fields<'usageCurve'>): Promise<UsageCurve>;
  estimate(query: Fields<'usageEstimate'>): Promise<Estimate>;
}

/** The servers, or one directory. Other paths, such as single files and backups, have no summaries. */
export async function openFigures(paths: readonly string[], options: AdminOptions): Promise<FigureSource | undefined> {
  const [path, ...others] = paths;
  if (path === undefined) return serverFigures(options);
  const isDirectory = others.length === 0 && (await stat(path).catch(() => undefined))?.isDirectory() === true;
  return isDirectory ? directoryFigures(path) : undefined;
}

/** Like {@link openFigures}, but throws a usage error if the path is no directory. */
export async function requireFigures(path: string | undefined, options: AdminOptions): Promise<FigureSource> {
  const source = await openFigures(path === undefined ? [] : [path], options);
  if (source === undefined)
    throw usageError(`${path} is not a directory: specify a server's data directory, or omit the argument.`);
  return source;
}

/** If a server fails, the next one is asked, also in the middle of an export. */
async function serverFigures(options: AdminOptions): Promise<FigureSource> {
  const servers = (await resolveServers(options)).filter(({ token }) => token !== undefined);
  if (servers.length === 0) throw tokenMissing();
  const link = new TriadLink(servers, await resolveAccess(options));
  const ask = async (request: AdminRequest) => {
    // A request is signed as JSON, which has no undefined.
    const given = Object.fromEntries(Object.entries(request).filter(([, value]) => value !== undefined));
    return (await link.run(given as AdminRequest)).result;
  };
  return {
    async isSmall() {
      const { first, records } = parseBySchema(
        verbResults.usage,
        await ask({ verb: 'usage', from: Number.MAX_SAFE_INTEGER }),
      );
      return records - first < smallRecord.recordsMax;
    },
    endMs: async () => runtime.now(),
    summary: (query) =>
      wholeSummary(query, async (fields) =>
        parseBySchema(verbResults.usageSummary, await ask({ verb: 'usageSummary', ...fields })),
      ),
    table: async (query) => parseBySchema(verbResults.usageTable, await ask({ verb: 'usageTable', ...query })),
    curve: async (query) => parseBySchema(verbResults.usageCurve, await ask({ verb: 'usageCurve', ...query })),
    estimate: async (query) => parseBySchema(verbResults.usageEstimate, await ask({ verb: 'usageEstimate', ...query })),
  };
}

/** Fetches all pages of a summary. Undefined if it exceeds a limit of the servers, or if they can't continue it. */
export async function wholeSummary(
  query: Fields<'usageSummary'>,
  page: (query: Fields<'usageSummary'>) => Promise<Usage>,
): Promise<Usage | undefined> {
  try {
    const first = await page(query);
    if (first.next === undefined) return first.cut ? undefined : first;
    const pages: [Usage, ...Usage[]] = [first];
    for (let after: string | undefined = first.next; after !== undefined; after = pages.at(-1)?.next)
      pages.push(await page({ ...query, after }));
    return joinPages(pages);
  } catch (error) {
    // Servers of 1.1.0 know only this level of detail.
    if (isLicError(error, 'BAD_MESSAGE') && (query.detail ?? 'all') !== 'all')
      return wholeSummary({ ...query, detail: 'all' }, page);
    if (isLicError(error, 'USAGE_RECORD_UNREADABLE')) return undefined;
    throw error;
  }
}

async function directoryFigures(path: string): Promise<FigureSource> {
  const files = await Promise.all((await filesOf(path, { whyRefused: whyNoFile })).map((file) => stat(file)));
  const isSmall = files.reduce((bytes, { size }) => bytes + size, 0) <= smallRecord.bytesMax;
  const reader = withEstimates(directoryReader(path, { whyRefused: whyNoFile, isReadOnly: isSmall }), runtime);
  const readEnd = async () => {
    let nowMs = 0;
    let policy: string | undefined;
    // A time after all records selects the newest file, and what is active at its start.
    await reader.replay({ span: { fromMs: Number.MAX_SAFE_INTEGER, toMs: Number.POSITIVE_INFINITY } }, (record) => {
      nowMs = Date.parse(record.at);
      if (record.kind === 'policy') policy = record.text;
    });
    return { nowMs, policy };
  };
  let known: ReturnType<typeof readEnd> | undefined;
  const end = () => {
    known ??= readEnd();
    return known;
  };
  return {
    isSmall: async () => isSmall,
    endMs: async () => (await end()).nowMs,
    summary: async (query) => reader.summary({ ...query, ...(await end()), isWhole: true }),
    table: async (query) => reader.table({ ...query, ...(await end()) }),
    curve: async (query) => reader.curve({ ...query, ...(await end()) }),
    estimate: async (query) => reader.estimate({ ...query, ...(await end()) }),
  };
}

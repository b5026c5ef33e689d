import { open, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeDirectory } from '@lic/common/src/files/make-directory.ts';
import { plain, print, printError, printTable, writeOut } from '@lic/common/src/output/print.ts';
import { type AdminOptions, administering } from '@lic/common/src/remote/admin.ts';
import { askLicenses, type LicensesOfServer } from '@lic/common/src/remote/licenses-in-force.ts';
import { resolveAccess, resolveServers } from '@lic/common/src/remote/server-list.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { describeTimeline, joinLicenses, seatTimelines } from '@lic/core';
import { endText, type LicenseSummary, startText, summarizeLicenses } from '@lic/core/internal';
import { errorCode, errorMessage, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';

type Files = LicensesOfServer['files'];

/** `lic license list`. */
export function listLicenses(options: AdminOptions): Promise<number> {
  return withFiles(options, (files) => {
    const nowMs = runtime.now();
    const all = files.map(({ license }) => license);
    const [licenses, timelines] = [summarizeLicenses(all), seatTimelines(all, nowMs)];
    if (options.json === true) return print(JSON.stringify({ ok: true, licenses, timelines }));
    printTable(
      ['LICENSE', 'LICENSEE', 'ISSUED', 'FEATURES', 'LONGEST TERM'],
      licenses.map((one) => [
        plain(one.id),
        plain(one.licensee),
        one.issuedAt.slice(0, 10),
        String(one.features),
        plain(validityText(one, nowMs)),
      ]),
    );
    print('');
    printTable(
      ['FEATURE', 'VERSION', 'LICENSED'],
      timelines.map((one) => [one.feature, one.version, describeTimeline(one)]),
    );
  });
}

/** `lic license get [ID…]`. */
export function getLicenses(
  ids: readonly string[],
  options: AdminOptions & { readonly out?: string },
): Promise<number> {
  return withFiles(options, async (all) => {
    const known = all.map(({ license }) => license.id);
    const unknown = ids.find((id) => !known.includes(id));
    if (unknown !== undefined)
      throw new LicError('NOT_FOUND', `No active license has the id ${unknown}. Active licenses: ${known.join(', ')}.`);
    const files = all.filter(({ license }) => ids.length === 0 || ids.includes(license.id));
    const paths = options.out === undefined ? undefined : await save(files, options.out);
    if (options.json === true)
      print(JSON.stringify({ ok: true, files: files.map(({ license, text }) => ({ id: license.id, text })), paths }));
    else if (paths !== undefined) for (const path of paths) print(`Saved ${plain(path)}`);
    // A pipe gets the signed bytes; a terminal gets no control characters.
    else if (process.stdout.isTTY) for (const line of textOf(files).trimEnd().split(/\r?\n/)) print(line);
    else writeOut(textOf(files));
  });
}

async function withFiles(options: AdminOptions, work: (files: Files) => Promise<void> | void): Promise<number> {
  const servers = await resolveServers(options);
  const run = async (): Promise<number> => {
    const { files, isCurrent } = await askLicenses(servers, await resolveAccess(options));
    if (!isCurrent) printError('Warning: there is no leader, so this list of active licenses may be out of date.');
    await work(files);
    return 0;
  };
  return administering(options, run, servers);
}

function validityText({ startsAt, endsAt, supersededBy }: LicenseSummary, nowMs: number): string {
  if (supersededBy !== undefined) return `superseded by ${supersededBy}`;
  const [startMs, endMs] = [Date.parse(startsAt ?? ''), Date.parse(endsAt ?? '')];
  if (endMs <= nowMs) return `expired on ${endText(endMs)}`;
  const end = endsAt === undefined ? 'permanently' : `until ${endText(endMs)}`;
  return startMs > nowMs ? `from ${startText(startMs)} ${end}` : end;
}

function textOf(files: Files): string {
  return joinLicenses(files.map(({ text }) => text));
}

/** Returns the paths of the files. */
async function save(files: Files, out: string): Promise<readonly string[]> {
  const isDirectory = /[/\\]$/.test(out) || (await stat(out).catch(() => undefined))?.isDirectory() === true;
  if (isDirectory) await makeDirectory(out);
  const targets = isDirectory
    ? files.map(({ license, text }) => ({ path: join(out, fileNameOf(license.id)), text }))
    : [{ path: out, text: textOf(files) }];
  for (const { path, text } of targets) {
    const isNew = await create(path, text).catch((error: unknown) => {
      throw usageError(`${path} can't be written: ${errorMessage(error)}`);
    });
    if (!isNew && (await readFile(path, 'utf8')) !== text)
      throw usageError(`${path} already exists with different content. Choose another path.`);
  }
  return targets.map(({ path }) => path);
}

/** Returns false if the file exists. */
async function create(path: string, text: string): Promise<boolean> {
  const file = await open(path, 'wx').catch((error: unknown) => {
    if (errorCode(error) !== 'EEXIST') throw error;
  });
  if (file === undefined) return false;
  try {
    await writeFile(file, text).finally(() => file.close());
  } catch (error) {
    // An incomplete file would block the next attempt.
    await rm(path, { force: true }).catch(() => {});
    throw error;
  }
  return true;
}

/** An id is any text, so all that a path or a shell would interpret is escaped. */
function fileNameOf(id: string): string {
  return `${id.replaceAll(/^[.-]|[^\p{L}\p{N}._-]/gu, (char) => `%${char.codePointAt(0)!.toString(16).toUpperCase()}`)}.lic`;
}

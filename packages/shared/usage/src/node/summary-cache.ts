import { statSync } from 'node:fs';
import { readdir, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { sha256Hex } from '@lic/core';
import { parseUsageLine, readUsageFileName } from '@lic/core/internal';
import { dayMs } from '@lic/runtime/internal/durations';
import { entryOf } from '../records/seat-records.ts';
import type { Shift } from '../time/shifts.ts';
import { DirectoryMembers, type MembersRecord, type StoredMembers } from '../tracking/directory-members.ts';
import { storeTotals } from '../tracking/stored-totals.ts';
import { Totals } from '../tracking/totals.ts';
import { type InForce, initialState, stateOf, type TrackerState } from '../tracking/tracker-state.ts';
import { shiftsOfFiles } from './file-shifts.ts';
import { filesOf, type ReadOptions } from './record-files.ts';
import { StoredPolicies } from './stored-policies.ts';
import { type KeptOpening, keptOpening, recentState, type StateLink, stateAt } from './stored-states.ts';
import { Summarizer } from './summarizer.ts';
import { digestOfFile, digestOfState, Summary, visitLines } from './summary.ts';
import { SummaryFile } from './summary-file.ts';

/** The directory of the summaries, within that of the record. */
const cacheFolder = 'summaries';
/** An unfinished summary that is this much older than the newest record was left by a process that has ended. */
const unfinishedMsMax = 600_000;

export interface CacheOptions extends ReadOptions {
  /** Uses the summaries that exist, but writes none. */
  readonly isReadOnly?: boolean;
}

/** A file of the record. */
export interface RecordFile {
  readonly path: string;
  /** The name of its summary. */
  readonly name: string;
  /** Its UTC day and the number of its first record, if its name has them. */
  readonly day: string | undefined;
  readonly first: number;
  /** The corrections of its records' dates. */
  readonly shifts: readonly Shift[];
  /** The state before its first record. */
  opening(): Promise<TrackerState>;
  /** Undefined for the newest file, which still grows. */
  readonly summary: Summary | undefined;
}

type Listed = Omit<RecordFile, 'opening' | 'summary'>;

/** The state before a file. */
interface Opening {
  readonly link: StateLink;
  readonly digest: string;
  readonly changeCharsLeft: number;
  /** The one that has read the previous file, unless its summary was found. */
  readonly summarizer?: Summarizer | undefined;
}

/** A summary that was just made, and what made it. */
interface Made {
  readonly file: SummaryFile;
  readonly summarizer: Summarizer;
}

/**
 * The files of a record with their summaries, which are made when they are first needed. A summary is used only for the
 * content and after the state that it was made from, so the cache may be deleted at any time.
 */
export class SummaryCache {
  readonly files: readonly Listed[];
  readonly #folder: string;
  readonly #mayWrite: boolean;
  readonly #inForce: InForce | undefined;
  readonly #kept: KeptOpening | undefined;
  readonly #policies: StoredPolicies;

  private constructor(files: readonly Listed[], mayWrite: boolean, inForce: InForce | undefined) {
    this.files = files;
    this.#folder = join(dirname(files[0]?.path ?? ''), cacheFolder);
    this.#mayWrite = mayWrite;
    this.#inForce = inForce;
    this.#policies = new StoredPolicies(this.#folder, mayWrite);
    const [oldest] = files;
    if (oldest !== undefined && oldest.first !== 1) this.#kept = keptOpening(this.#folder, oldest.name);
  }

  /** Lists the record, and deletes the summaries of files that are gone, with the names in them. */
  static async open(folder: string, options: CacheOptions, inForce?: InForce): Promise<SummaryCache> {
    const paths = await filesOf(folder, options);
    const all = paths.map((path) => {
      const name = basename(path).replace(/\.gz$/, '');
      const { day, first = 1 } = readUsageFileName(name) ?? {};
      return { path, name: name.replace(/\.jsonl$/, ''), day, first };
    });
    // While a file is being compressed it exists twice, and only the plain one is complete.
    const plain = new Set(paths);
    const named = all.filter(({ path }) => !(path.endsWith('.gz') && plain.has(path.slice(0, -'.gz'.length))));
    const shifts = await shiftsOfFiles(named);
    const files = named.map((file, at) => ({
      ...file,
      shifts: shiftsBetween(shifts, file.first, named[at + 1]?.first),
    }));
    // Files of another user, such as root, in a server's directory would keep the server from replacing them.
    const { uid } = await stat(dirname(paths[0]!));
    const cache = new SummaryCache(
      files,
      options.isReadOnly !== true && paths[0] !== folder && (process.getuid?.() ?? uid) === uid,
      inForce,
    );
    await cache.#prune();
    return cache;
  }

  /** The start of the day on which the record begins; 0 if that is not known. */
  get firstDayMs(): number {
    const [first] = this.files;
    const atMs = Date.parse(first?.day ?? '') + (first?.shifts.find(([n]) => n <= first.first)?.[1] ?? 0);
    return Math.floor(atMs / dayMs) * dayMs || 0;
  }

  /** Yields the files in order. Stop early to leave later ones unread. */
  async *walk(): AsyncGenerator<RecordFile> {
    let next: Opening | undefined;
    for (const file of this.files) {
      const opening = next ?? (await this.#firstOpening(file));
      const { link } = opening;
      const found = file === this.files.at(-1) ? undefined : await this.#summaryOf(file, opening);
      yield { ...file, opening: () => this.#stateAt(opening), summary: found?.summary };
      if (found === undefined) return;
      const { summary, summarizer } = found;
      const { closing: digest, changeCharsLeft = 0 } = summary.facts;
      next = { link: await summary.closing(link), digest, changeCharsLeft, summarizer };
    }
  }

  /** Also prepares the policies that the following records will most likely need. */
  async #stateAt({ link, digest }: Opening): Promise<TrackerState> {
    const state = await recentState(link, digest);
    for (const text of new Set([state.policy, this.#inForce?.policy])) await this.#policies.load(text);
    return state;
  }

  /** The sum of the summaries of all files of a month, so that a year needs twelve additions, not 365. */
  async month(month: string, summaries: readonly Summary[]): Promise<Summary> {
    const path = join(this.#folder, month);
    const digest = sha256Hex(
      summaries.map(({ facts }) => `${facts.opening} ${facts.digest} ${facts.shifts}`).join('\n'),
    );
    const make = async () => {
      const totals = new Totals(summaries[0]?.facts.span?.fromMs ?? Number.NEGATIVE_INFINITY);
      const lacksPeople = (): boolean => totals.names.folded.length > 0;
      for (const summary of summaries) await summary.addTo(totals, { people: !lacksPeople(), series: true });
      const facts = {
        ...summaries[0]!.facts,
        digest,
        incidents: [...totals.incidents.all],
        lacksPeople: lacksPeople(),
      };
      const { people, uses, ...rest } = storeTotals(totals);
      const sections = facts.lacksPeople ? rest : { ...rest, people, uses };
      return SummaryFile.make(path, { facts, sections, mayWrite: this.#mayWrite });
    };
    const stored = SummaryFile.open(path);
    return new Summary(stored?.header.digest === digest ? stored : await make(), make);
  }

  async #summaryOf(
    file: Listed,
    { summarizer, ...opening }: Opening,
  ): Promise<{ readonly summary: Summary; readonly summarizer?: Summarizer }> {
    const { path, name } = file;
    const shifts = digestOfShifts(file);
    const { size, mtimeMs, ctimeMs, ino } = statSync(path);
    const stamp = `${size} ${mtimeMs} ${ctimeMs} ${ino}`;
    const [target, mayWrite] = [join(this.#folder, name), this.#mayWrite];
    const isSeeded = this.#inForce !== undefined;
    const make = (running?: Summarizer) =>
      once(`${target} ${stamp} ${opening.digest} ${shifts}`, async () => {
        const { link, digest, changeCharsLeft } = opening;
        const maker = running?.isAt(digest) === true ? running : new Summarizer(await this.#stateAt(opening));
        const made = await maker.summarize({ ...file, opening: digest, changeCharsLeft });
        const sections = file === this.files[0] ? { opening: await stateAt(link), ...made.sections } : made.sections;
        const facts = { ...made.facts, stamp, isSeeded, shifts };
        return { file: await SummaryFile.make(target, { facts, sections, mayWrite }), summarizer: maker };
      });
    const remake = async () => (await make()).file;
    const stored = SummaryFile.open(target);
    const fits = stored?.header.opening === opening.digest && stored.header.shifts === shifts;
    if (!fits || (stored.header.stamp !== stamp && stored.header.digest !== (await digestOfFile(path)))) {
      const made = await make(summarizer);
      return { summary: new Summary(made.file, remake), summarizer: made.summarizer };
    }
    const facts = { stamp, isSeeded: isSeeded || stored.header.isSeeded };
    const isOutdated =
      stored.header.stamp !== stamp || (facts.isSeeded !== stored.header.isSeeded && path === this.files[0]?.path);
    return { summary: new Summary(isOutdated && mayWrite ? await stored.with(facts).catch(remake) : stored, remake) };
  }

  async #firstOpening(file: Listed): Promise<Opening> {
    const state = await this.#firstState(file);
    // The digest of a state that was stored as changes is that of those changes.
    const digest = state === this.#kept?.state ? this.#kept.summary.header.opening : digestOfState(state);
    return { link: { read: async () => state }, digest, changeCharsLeft: 0 };
  }

  /**
   * The state before the oldest file. If retention has deleted the files before it, the summaries still have that state.
   * Otherwise the server knows what is active, which was so throughout unless the record has a change.
   */
  async #firstState(file: Listed): Promise<TrackerState> {
    const { first } = file;
    if (first === 1) return initialState;
    const { state: kept, summary: stored } = this.#kept ?? {};
    // After a gap, the state is that of records that are long gone.
    const follows = kept?.last === undefined || kept.last.n === first - 1;
    // A reset may have shown since that its dates are wrong.
    const isDated = stored?.header.shifts === digestOfShifts(file) || isDatedFor(file, kept?.last);
    const known = follows && isDated ? kept : undefined;
    if (this.#inForce === undefined || known?.licenses !== undefined || (known && stored?.header.isSeeded))
      return known ?? initialState;
    const changed = await this.#kindsIn(['license', 'policy']);
    const { licenses, policy, members, owners } = this.#inForce;
    const unchanged = {
      ...(!changed.has('license') && { licenses }),
      ...(!changed.has('policy') && { policy }),
      members: members && (await this.#membersAtStart(members)),
      owners,
    };
    return stateOf(unchanged, this.firstDayMs + dayMs);
  }

  /** Records have only changes, so undoing them leads from today's members to those before the oldest file. */
  async #membersAtStart(now: StoredMembers): Promise<StoredMembers | undefined> {
    const records: MembersRecord[] = [];
    const visit = (texts: readonly string[]): boolean => {
      for (const record of texts.filter((text) => text.includes('"kind":"members')).map(parseUsageLine))
        if (record?.kind === 'members' || record?.kind === 'membersDropped') records.push(record);
      return true;
    };
    for (const { path } of this.files) await visitLines(path, visit);
    const members = new DirectoryMembers(now);
    for (const record of records.toReversed()) members.undo(record);
    return members.store();
  }

  async #kindsIn(kinds: readonly string[]): Promise<ReadonlySet<string>> {
    const found = new Set<string>();
    const visit = (texts: readonly string[]): boolean => {
      for (const kind of kinds) if (texts.some((text) => text.includes(`"kind":"${kind}"`))) found.add(kind);
      return found.size < kinds.length;
    };
    for (const { path } of this.files) if (found.size < kinds.length) await visitLines(path, visit);
    return found;
  }

  /** Puts the state before the oldest file into its summary. Returns false if the summaries before it are still needed. */
  async #saveOpening(): Promise<boolean> {
    if (this.#kept === undefined || 'opening' in this.#kept.summary.header.sections) return true;
    const saved = await this.#kept.summary.with({}, { opening: this.#kept.state }).catch(() => undefined);
    return saved?.isInMemory === false;
  }

  async #prune(): Promise<void> {
    if (!this.#mayWrite || !(await this.#saveOpening())) return;
    const needed = new Set(this.files.flatMap(({ name }) => [name, monthOf(name)]));
    const gone = (await readdir(this.#folder).catch(() => [])).filter((name) => !needed.has(name));
    const newestMs = statSync(this.files.at(-1)!.path).mtimeMs;
    for (const name of gone) {
      const path = join(this.#folder, name);
      const isInUse =
        name.endsWith('.tmp') && newestMs - ((await stat(path).catch(() => {}))?.mtimeMs ?? 0) < unfinishedMsMax;
      if (isInUse || !/^\d{4}-\d\d/.test(name)) continue;
      // A stored policy may be one of that file's, and the month's summary has the same names.
      await this.#policies.keepNewest(0);
      for (const one of [join(this.#folder, monthOf(name)), path]) await rm(one, { force: true }).catch(() => {});
    }
  }
}

/** The shifts of the records from `first` up to `next`, including the one that is active at the start. */
function shiftsBetween(shifts: readonly Shift[], first: number, next = Number.POSITIVE_INFINITY): readonly Shift[] {
  const before = shifts.findLast(([n]) => n < first);
  return [
    ...(before === undefined || before[1] === 0 ? [] : [before]),
    ...shifts.filter(([n]) => n >= first && n < next),
  ];
}

/**
 * Whether the last record before a file has about its real date. Shifts that were found without the deleted files may
 * differ a little from those that it was dated by.
 */
function isDatedFor({ first, shifts }: Listed, last: TrackerState['last']): boolean {
  const offsetMs = shifts.find(([n]) => n < first)?.[1];
  if (offsetMs === undefined) return true;
  return last !== undefined && last.atMs <= (last.writtenMs ?? last.atMs) + offsetMs + dayMs;
}

const digestOfShifts = ({ shifts }: Listed): string | undefined =>
  shifts.length === 0 ? undefined : sha256Hex(shifts.join());

const beingMade = new Map<string, Promise<Made>>();

/** Queries that run at the same time share the work of making a summary. */
const once = (key: string, make: () => Promise<Made>): Promise<Made> =>
  entryOf(beingMade, key, () => make().finally(() => beingMade.delete(key)));

/** The month of a file's name. */
export const monthOf = (name: string): string => name.slice(0, 'YYYY-MM'.length);

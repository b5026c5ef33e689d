import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Usage } from '@lic/protocol/api';
import { dayMs } from '@lic/runtime/internal/durations';
import { seededRandom } from '@lic/runtime/internal/virtual';
import type { SeededRandom } from '@lic/testkit';
import { directoryReader } from '../../node.ts';
import type { ClientLog } from './client-log.ts';
import { expectedSummary, type Question } from './expected-summary.ts';
import { FigureSheet } from './figure-sheet.ts';
import { rowOf } from './license-rows.ts';
import { localTime, midnightMs, zones } from './local-time.ts';
import { happeningsIn, isOf, levelIn, most, periodFigures, piecesOf, type Span, sum } from './own-count.ts';
import { days, groupNames, startMs, users } from './random-terms.ts';
import { quarterMs, SimulatedSite, stepMsMax } from './simulated-site.ts';

const names = ['cad', 'view', 'edit', 'own', 'pages', 'solve', 'mesh', 'credits', 'office', 'write', 'draw', 'spare'];

type Sheets = readonly [own: FigureSheet, library: FigureSheet];

/** A record in a directory, and what its clients have counted. */
interface Trial {
  readonly directory: string;
  readonly log: ClientLog;
  readonly nowMs: number;
  readonly random: SeededRandom;
}

/**
 * Runs a random site, and asks the library random questions in the middle and at the end: each first with the summaries
 * that earlier questions have left, and then without any.
 *
 * @returns The figures that differ from the clients' own count, how many were compared, and a trace of the
 * record's lines and the questions.
 */
export async function compareCounts(seed: number, questions: number, runDays = days) {
  const random = seededRandom(seed);
  const site = new SimulatedSite(random.fork('site'));
  const directory = mkdtempSync(join(tmpdir(), 'lic-count-'));
  const outcome = { differences: [] as string[], compared: 0, trace: [] as string[] };
  let file = '';
  try {
    for (const endMs of [startMs + (runDays / 2) * dayMs, startMs + runDays * dayMs]) {
      site.runUntil(endMs);
      for (const { line, file: next = file } of site.lines.splice(0)) {
        file = next;
        outcome.trace.push(line);
        appendFileSync(join(directory, file), `${line}\n`);
      }
      const trial = { directory, log: site.log, nowMs: site.nowMs, random };
      for (let left = questions; left > 0; left--)
        for (const { question, ask } of [summaryOf(trial), curveOf(trial), historyOf(trial)])
          for (const cache of left % 2 === 0 ? ['warm', 'cold'] : ['warm']) {
            if (cache === 'cold') rmSync(join(directory, 'summaries'), { recursive: true, force: true });
            const [expected, library] = await ask();
            const found = expected.differencesTo(library);
            outcome.compared += expected.size;
            outcome.trace.push(JSON.stringify(question));
            if (found.length > 0)
              outcome.differences.push(`${cache} ${JSON.stringify(question)}:`, ...found.slice(0, 6));
          }
    }
    return outcome;
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Each end is open, a day of the zone, or an instant. */
function randomRange({ random, nowMs }: Trial) {
  const zone = random.pick(zones);
  const end = (atMs: number, direction: -1 | 1, openMs: number): [string | undefined, number] => {
    const dice = random.float();
    if (dice < 0.25) return [undefined, openMs];
    if (dice < 0.65) return [localTime(zone, atMs).day, midnightMs(zone, atMs, direction)];
    const ms = atMs - (atMs % quarterMs) + random.between(stepMsMax, quarterMs);
    return [new Date(ms).toISOString(), ms];
  };
  const firstMs = random.between(startMs, nowMs - 2 * quarterMs);
  const [from, fromMs] = end(firstMs, -1, startMs);
  const [to, toMs] = end(firstMs + random.between(2 * quarterMs, random.pick([1, 8]) * dayMs), 1, nowMs);
  return { range: { from, to, zone }, span: { fromMs: Math.max(fromMs, startMs), toMs: Math.min(toMs, nowMs) } };
}

function summaryOf(trial: Trial) {
  const { directory, log, nowMs, random } = trial;
  const { range, span } = randomRange(trial);
  const question: Question = {
    ...range,
    per: random.pick(['day', 'day', 'month']),
    ...random.pick([
      {},
      { detail: 'all' as const },
      { feature: random.pick(names) },
      { features: [random.pick(names), random.pick(names)] },
    ]),
    ...random.pick([{}, {}, { user: random.pick(users) }, { group: random.pick(groupNames) }]),
  };
  const expected = expectedSummary(log, span, question);
  const ask = async (): Promise<Sheets> => [
    expected,
    sheetOf(await directoryReader(directory).summary({ ...question, nowMs })),
  ];
  return { question, ask };
}

function sheetOf(usage: Usage): FigureSheet {
  const sheet = new FigureSheet();
  for (const use of usage.features) {
    const {
      peak,
      fullMs,
      licensed,
      busyMs,
      level95,
      level99,
      seatMs,
      users: people,
      grants,
      waited,
      peopleShort,
    } = use;
    const { key } = rowOf(use.feature, use.version, use.pool?.feature);
    sheet.add(key, { peak, fullMs, licensed, busyMs, level95, level99, seatMs, users: people, grants, peopleShort });
    sheet.add(key, { waits: waited.times, waiters: waited.people, waitedMs: waited.ms, units: use.units?.used });
    // A feature that was not licensed in the period need not be listed, although its seats keep their owners.
    const named = use.counts.some((count) => count.licensed !== 0) ? use.named : undefined;
    sheet.add(key, { owners: named?.owners, idle: named?.idle });
    for (const owner of named?.idleOwners ?? []) sheet.add(key, { [`idle ${owner.toLowerCase()}`]: 1 });
    for (const [cause, denied] of Object.entries(use.denied))
      sheet.add(key, { [`denials for ${cause}`]: denied.times, [`people denied for ${cause}`]: denied.people });
    for (const [index, { from, licensed: count }] of use.counts.entries())
      if (index > 0 || count !== 0) sheet.add(key, { [`licensed from ${from}`]: count === 0 ? -1 : count });
    for (const { period, peakAt: _peakAt, ...figures } of use.periods ?? []) sheet.add(`${key} on ${period}`, figures);
    for (const [hour, mean] of use.heat?.mean.flat().entries() ?? [])
      sheet.add(`${key} in hour ${hour}`, { mean, peak: use.heat?.peak[Math.floor(hour / 24)]?.[hour % 24] });
  }
  for (const { feature, version, peak, fullMs, seatMs, denied, seats } of usage.pools)
    sheet.add(`pool ${feature} ${version}`, { peak, fullMs, seatMs, denied, seats });
  const add = (
    who: string,
    { feature, pool = 'itself', seatMs, units, grants }: Usage['users' | 'projects'][number],
    heldMs = 0,
  ) => sheet.add(`${who}, ${feature} in ${pool}`, { seatMs, units, grants, heldMs });
  for (const share of usage.users) add(`user ${share.user.toLowerCase()}`, share, share.heldMs);
  for (const share of usage.projects) add(`project ${share.project}`, share);
  for (const { group, ...share } of usage.groups) add(`group ${group}`, { ...share, project: '' });
  for (const { feature, code, times, users: people } of usage.denials)
    sheet.add(`${code} of ${feature}`, { times, users: people });
  return sheet;
}

/** The library chooses the steps, so the clients count after its answer. */
function curveOf(trial: Trial) {
  const { directory, log, nowMs, random } = trial;
  const question = { ...randomRange(trial).range, feature: random.pick(names), steps: random.pick([7, 40, 300]) };
  const ask = async (): Promise<Sheets> => {
    const { from, to, stepMs, curves } = await directoryReader(directory).curve({ ...question, nowMs });
    const sheet = new FigureSheet();
    for (const { feature, version, pool, poolVersion: _poolVersion, kind: _kind, ...lists } of curves)
      for (const [list, values] of Object.entries(lists))
        for (const [step, value] of values.entries())
          sheet.add(`${rowOf(feature, version, pool).key} step ${step}`, { [list]: value });
    const steps = { fromMs: Date.parse(from), toMs: Math.min(Date.parse(to), nowMs), stepMs };
    return [expectedCurve(log, question.feature, steps), sheet];
  };
  return { question, ask };
}

function expectedCurve(
  log: ClientLog,
  feature: string,
  { fromMs, toMs, stepMs }: Span & { stepMs: number },
): FigureSheet {
  const sheet = new FigureSheet();
  const all = [...log.rows.values()];
  const rows = all.filter((row) => all.some((other) => other.feature === feature && isOf(row, other)));
  for (let step = 0; fromMs + step * stepMs < toMs; step++) {
    const span = { fromMs: fromMs + step * stepMs, toMs: Math.min(fromMs + (step + 1) * stepMs, toMs) };
    const [pieces, happenings] = [piecesOf(log, span, Number.MAX_SAFE_INTEGER), happeningsIn(log, span)];
    for (const row of rows) {
      const { peak, licensed, denied, units } = periodFigures(row, pieces, happenings);
      const mean = sum(pieces, (piece) => levelIn(piece, row) * piece.ms) / (span.toMs - span.fromMs);
      const queued = most(pieces, ({ waiting }) => waiting.filter((other) => isOf(row, other)).length);
      sheet.add(`${row.key} step ${step}`, { peak, mean, licensed, queued, denied, units });
    }
  }
  return sheet;
}

function historyOf(trial: Trial) {
  const { directory, log, nowMs, random } = trial;
  const { range, span } = randomRange(trial);
  const question = { ...range, user: random.pick(users), limit: 1_000 };
  const expected = new FigureSheet();
  for (const { kind, user, row, sinceMs, endMs, code = '', units = 0 } of happeningsIn(log, span)) {
    const until = kind === 'denial' || kind === 'units' || endMs >= span.toMs ? '' : new Date(endMs).toISOString();
    // Repeats of a denial are recorded a minute later.
    const at = kind === 'denial' ? Math.floor(sinceMs / quarterMs) : new Date(sinceMs).toISOString();
    if (user === question.user && units >= 0)
      expected.add(`${kind} of ${row.feature} ${at} ${until} ${code}`, { times: 1 });
  }
  const ask = async (): Promise<Sheets> => {
    const sheet = new FigureSheet();
    const { rows } = await directoryReader(directory).userHistory({ ...question, nowMs });
    for (const { kind, feature, at, until = '', code = '', times = 1 } of rows)
      sheet.add(
        `${kind} of ${feature} ${kind === 'denial' ? Math.floor(Date.parse(at) / quarterMs) : at} ${until} ${code}`,
        { times },
      );
    return [expected, sheet];
  };
  return { question, ask };
}

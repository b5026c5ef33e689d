import { basename } from 'node:path';
import { describeTimeline, type SeatTimeline, type TimelineTextOptions } from '@lic/core';
import type { Reader } from '../causes/words.ts';
import type { DesktopChange } from './desktops.ts';
import type { IssuePlan } from './plan-issue.ts';
import { type ProductPeriod, periodLines } from './product-periods.ts';

/** More would bury what changes, so their features are only counted. */
const unchangedBlocksMax = 3;

/** The products, the desktops, or the features that have the same timelines. A first license has no `before`. */
interface Block {
  readonly subjects: string[];
  readonly before: string | undefined;
  readonly after: string;
}

/** A plan in words, for the commands and the staff's page. The caller escapes them. */
export interface PlanText {
  readonly title: string;
  /** The licenses that the order supersedes and keeps. */
  readonly relations: readonly string[];
  /** Where the seats run. Undefined if `servers` says it. */
  readonly place: string | undefined;
  /** A table of the servers, whose first row has the headings. */
  readonly servers: readonly (readonly string[])[];
  /** The products, the desktops, and then the features, of which those that change come first. */
  readonly blocks: readonly Block[];
  /** Counts the features that `blocks` leaves out, if any. */
  readonly rest: string | undefined;
}

/** Describes a plan, apart from its notes and warnings. Undefined if it has no license. */
export function describePlan(plan: IssuePlan, reader: Reader): PlanText | undefined {
  const { customer, file, sale, licenses, after } = plan;
  if (licenses[0] === undefined) return undefined;
  const { licensee, servers, hostId = 'any machine', features } = licenses[0].terms;
  const days = features[0]?.days;
  const superseded = [...new Set(licenses.flatMap(({ terms, isKept }) => (isKept ? [] : (terms.supersedes ?? []))))];
  const kept = licenses.flatMap(({ id, isKept }) => (isKept ? id : []));
  const kind = days === undefined ? 'A single seat' : `A trial for ${days} days from its first use`;
  const local = servers.length === 0 ? `${kind}, on ${hostId}` : undefined;
  const machines = describeMachines(plan);
  const place = machines === undefined ? local : `Seats on ${machines}`;
  const { blocks, rest } = blocksOf(plan, days !== undefined);
  return {
    title: `${sale ? 'Order' : 'License'} ${basename(file, '.lic')} for ${licensee}${licensee === customer ? '' : ` (${customer})`}`,
    relations: Object.entries({ Supersedes: superseded, Keeps: kept }).flatMap(([verb, ids]) =>
      ids.length === 0 ? [] : `${verb} ${ids.length > 5 ? `${ids.length} licenses` : ids.join(', ')}`,
    ),
    place: after.length === 0 ? 'A cancellation' : place,
    servers: [
      ['Rank', 'Server', 'Address', 'Key', 'Host id'],
      ...servers.map((one) => [String(one.rank), one.name, one.address, short(one.key), short(one.hostId)]),
    ],
    blocks: [...productBlocks(plan, reader), ...desktopBlocks(plan), ...blocks],
    rest,
  };
}

/** Where the seats of a sale run. Undefined if the customer's file names machines of the customer's own. */
export function describeMachines({ sale, isHosted }: Pick<IssuePlan, 'sale' | 'isHosted'>): string | undefined {
  if (isHosted === true) return 'a server that you host';
  if (sale === undefined) return undefined;
  const { machines } = sale;
  if (machines === undefined) return 'servers that are not set up yet';
  return machines === 1 ? 'one desktop' : `each of ${machines} desktops`;
}

/** What the vendor sells. The blocks of the features say what these products grant. */
function productBlocks({ products, before, licenses }: IssuePlan, reader: Reader): Block[] {
  // A trial lasts from its first use, so its products have no end, although they are not permanent.
  const isTrial = licenses[0]?.terms.features[0]?.days !== undefined;
  const commonEnd = isTrial ? null : undefined;
  const separator = reader === 'page' ? '\n' : '; ';
  const textOf = (periods: readonly ProductPeriod[]): string =>
    periodLines(periods, reader, commonEnd).join(separator) || 'nothing';
  return [{ subjects: ['Products'], before: before[0] && textOf(products.before), after: textOf(products.after) }];
}

/** A first sale has no block for its desktops, since the plan's `place` has their number. */
function desktopBlocks({ desktops }: IssuePlan): Block[] {
  if (desktops === undefined || desktops.before.every(({ machines }) => machines === 0)) return [];
  const textOf = (counts: DesktopChange['after']): string =>
    counts.map(({ from, machines }, at) => `${machines || 'none'}${at === 0 ? '' : ` from ${from}`}`).join(', then ');
  return [{ subjects: ['Desktops'], before: textOf(desktops.before), after: textOf(desktops.after) }];
}

function blocksOf({ before, after, maintenance }: IssuePlan, isTrial: boolean): Pick<PlanText, 'blocks' | 'rest'> {
  const was = textsOf(before, maintenance?.before);
  const is = textsOf(after, maintenance?.after, { withPermanence: !isTrial });
  const blocks = new Map<string, Block>();
  for (const feature of new Set([...was.keys(), ...is.keys()])) {
    const [old = 'nothing', now = 'nothing'] = [was.get(feature), is.get(feature)];
    const block = blocks.get(`${old}\n${now}`) ?? { subjects: [], before: before[0] && old, after: now };
    block.subjects.push(feature);
    blocks.set(`${old}\n${now}`, block);
  }
  const changed = [...blocks.values()].filter((one) => one.before !== one.after);
  const unchanged = [...blocks.values()].filter((one) => one.before === one.after);
  if (unchanged.length <= unchangedBlocksMax) return { blocks: [...changed, ...unchanged], rest: undefined };
  return { blocks: changed, rest: `${unchanged.flatMap(({ subjects }) => subjects).length} features are unchanged.` };
}

function textsOf(
  timelines: readonly SeatTimeline[],
  maintenance: Readonly<Record<string, string>> = {},
  options: TimelineTextOptions = {},
): Map<string, string> {
  return new Map(
    timelines.map((timeline) => {
      const { feature, version } = timeline;
      const maintained = Object.hasOwn(maintenance, feature) ? `, with maintenance until ${maintenance[feature]}` : '';
      return [`${feature} ${version}`, describeTimeline(timeline, options) + maintained];
    }),
  );
}

function short(id: string | undefined): string {
  return id === undefined ? 'any' : `${id.slice(0, 16)}…`;
}

import { basename } from 'node:path';
import { describeTimeline, type SeatTimeline } from '@lic/core';
import type { IssuePlan } from '@lic/vendor';
import { plain, print, printError, printTable, style } from '../../output/print.ts';

/** More would bury what changes, so their features are only counted. */
const unchangedBlocksMax = 3;

/** Prints a plan: the servers, and the timelines before and after. Features with the same timelines share a block. */
export function showPlan(plan: IssuePlan): void {
  const { customer, file, sale, licenses, before, after, maintenance, notes, warnings } = plan;
  const [first] = licenses;
  if (first === undefined) return;
  const {
    licensee,
    servers,
    features: [{ days } = {}],
  } = first.terms;
  const superseded = [...new Set(licenses.flatMap(({ terms, isKept }) => (isKept ? [] : (terms.supersedes ?? []))))];
  const kept = licenses.flatMap(({ id, isKept }) => (isKept ? id : []));
  print(
    plain(
      `${sale ? 'Order' : 'License'} ${basename(file, '.lic')} for ${licensee}${licensee === customer ? '' : ` (${customer})`}`,
    ),
  );
  for (const [verb, ids] of Object.entries({ Supersedes: superseded, Keeps: kept }))
    if (ids.length > 0) print(plain(`${verb} ${ids.length > 5 ? `${ids.length} licenses` : ids.join(', ')}`));
  print('');
  const kind = days === undefined ? 'A single seat' : `A trial for ${days} days from its first use`;
  if (after.length === 0) print('A cancellation');
  else if (sale !== undefined) print(`Seats on ${describeMachines(sale)}`);
  else if (servers.length === 0) print(`${kind}, on ${first.terms.hostId ?? 'any machine'}`);
  else
    printTable(
      ['RANK', 'SERVER', 'ADDRESS', 'KEY', 'HOST ID'],
      servers.map(({ rank, name, address, key, hostId }) => [String(rank), name, address, short(key), short(hostId)]),
    );
  const [was, is] = [textsOf(before, maintenance?.before), textsOf(after, maintenance?.after)];
  if (days !== undefined) for (const [feature, text] of is) is.set(feature, text.replace(' permanently', ''));
  const [changed, unchanged] = [new Map<string, string[]>(), new Map<string, string[]>()];
  for (const feature of new Set([...was.keys(), ...is.keys()])) {
    const [old = 'nothing', now = 'nothing'] = [was.get(feature), is.get(feature)];
    const block =
      before.length === 0 ? `  ${now}` : old === now ? `  unchanged  ${now}` : `  before  ${old}\n  after   ${now}`;
    const blocks = old === now ? unchanged : changed;
    blocks.set(block, [...(blocks.get(block) ?? []), feature]);
  }
  const isCut = unchanged.size > unchangedBlocksMax;
  for (const [block, features] of isCut ? changed : [...changed, ...unchanged])
    print(`\n${style('bold', features.join(', '))}\n${block}`);
  if (isCut) print(`\n${[...unchanged.values()].flat().length} features are unchanged.`);
  print('');
  for (const note of notes) printError(`Note: ${plain(note)}`);
  for (const warning of warnings) printError(`${style('yellow', 'Warning:', process.stderr)} ${plain(warning)}`);
}

/** Where the seats of a sale run. */
export function describeMachines({ machines }: NonNullable<IssuePlan['sale']>): string {
  if (machines === undefined) return 'servers that are not set up yet';
  return machines === 1 ? 'one desktop' : `each of ${machines} desktops`;
}

function textsOf(timelines: readonly SeatTimeline[], maintenance: Readonly<Record<string, string>> = {}) {
  return new Map(
    timelines.map((timeline) => {
      const { feature, version } = timeline;
      const maintained = Object.hasOwn(maintenance, feature) ? `, with maintenance until ${maintenance[feature]}` : '';
      return [`${feature} ${version}`, describeTimeline(timeline) + maintained];
    }),
  );
}

function short(id: string | undefined): string {
  return id === undefined ? 'any' : `${id.slice(0, 16)}…`;
}

import type { Usage } from '@lic/http-api';
import { joinPages, type VerbResult } from '@lic/protocol/internal/api';
import type { Answers, Endpoint, Query } from './endpoint.ts';

type Source = Pick<Endpoint, 'get'>;
type Group = Answers['groups']['rows'][number];
type ListPath = 'groups' | 'pools' | 'rules';

/** The most rows that a server lists in a page. */
const pageRows = 1_000;

/** All rows of a list from `query.offset` on. A page may have fewer rows than were asked for. */
export async function allRows<Path extends ListPath>(
  source: Source,
  { path, query }: { readonly path: Path; readonly query: Query & { readonly offset?: number } },
  signal: AbortSignal,
): Promise<readonly Answers[Path]['rows'][number][]> {
  const all: Answers[Path]['rows'][number][] = [];
  for (let offset = query.offset ?? 0; ; ) {
    const { rows, total } = await source.get(path, { ...query, offset, limit: pageRows }, signal);
    all.push(...rows);
    offset += rows.length;
    if (rows.length === 0 || offset >= total) return all;
  }
}

/** A summary with all its pages, since sums over a part of the rows would be wrong. */
export async function wholeSummary(source: Source, query: Query, signal: AbortSignal): Promise<Usage> {
  const pages: [Usage, ...Usage[]] = [await source.get('usage', query, signal)];
  for (let after = pages[0].next; after !== undefined; after = pages.at(-1)?.next)
    pages.push(await source.get('usage', { ...query, after }, signal));
  return pages.length === 1 ? pages[0] : joinPages(pages);
}

/** The owners of a feature's named seats. It is `cut` only by servers of the previous release, which have no pages. */
export async function allNamedSeats(
  source: Pick<Endpoint, 'admin'>,
  feature: string,
  signal: AbortSignal,
): Promise<VerbResult<'names'>> {
  let { result: page } = await source.admin({ verb: 'names', feature }, signal);
  const seats = [...page.seats];
  while (page.cut && page.total !== undefined) {
    ({ result: page } = await source.admin({ verb: 'names', feature, offset: seats.length }, signal));
    seats.push(...page.seats);
  }
  return { seats, cut: page.cut };
}

/** The groups of this name, with all their members. A group of users and a group of hosts may share a name. */
export async function groupsNamed(source: Source, name: string, signal: AbortSignal): Promise<readonly Group[]> {
  const { rows } = await source.get('groups', { name }, signal);
  // Only servers that have pages of members send `holders`.
  return Promise.all(
    rows.map(async (group) => (group.holders === undefined ? group : withAllMembers(source, group, signal))),
  );
}

async function withAllMembers(source: Source, group: Group, signal: AbortSignal): Promise<Group> {
  const { members: listed, membersLeftOut = 0, holders: _holders, ...fields } = group;
  const members: Group['members'] = [];
  while (members.length < listed.length + membersLeftOut) {
    const { rows } = await source.get('groups', { name: group.name, memberOffset: members.length }, signal);
    const more = rows.find(({ kind }) => kind === group.kind)?.members ?? [];
    if (more.length === 0) break;
    members.push(...more);
  }
  return { ...fields, members };
}

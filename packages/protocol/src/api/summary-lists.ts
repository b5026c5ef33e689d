// The console imports this file, so it must not import a schema.
import { ifUsed } from '../if-used.ts';
import type { Costs } from './renewal.ts';
import type { FeatureUse, Usage } from './usage.ts';

/** A row whose inner list is longer, such as the users of a denial, goes on in the next page. */
export const innerRowsMax = 10_000;

const usageListNames = ['features', 'pools', 'users', 'groups', 'projects', 'denials', 'units', 'longHolds'] as const;
const costListNames = ['costs.features', 'costs.groups', 'costs.projects', 'costs.unpriced'] as const;

/** The names of all lists that grow with a site. */
export const summaryListNames = /* @__PURE__ */ ifUsed(() => [...usageListNames, ...costListNames] as const);

/** Reads a list of its owner, and makes a copy of the owner with other rows. */
interface Access<Owner, Row> {
  of(owner: Owner): readonly Row[] | undefined;
  with(owner: Owner, rows: Row[]): Owner;
}

/** A row, or a part of one with a long inner list. */
interface Piece {
  readonly row: unknown;
  /** It continues the piece before it. */
  readonly isRest: boolean;
}

/** The pieces of one list of a summary. */
export interface Pieces {
  readonly name: string;
  readonly rows: number;
  readonly all: readonly Piece[];
  /** A copy of a page that has these pieces as this list. */
  into(page: Usage, from: number, to: number): Usage;
}

/** A list of a summary that may be longer than a page. */
interface SummaryList {
  readonly name: string;
  piecesOf(usage: Usage): Pieces;
  /** A copy of a summary that has this list's rows of all pages. */
  join(usage: Usage, pages: readonly Usage[]): Usage;
}

function listOf<Row, Item>(
  name: (typeof summaryListNames)[number],
  list: Access<Usage, Row>,
  inner?: Access<Row, Item>,
): SummaryList {
  return {
    name,
    piecesOf(usage) {
      const rows = list.of(usage) ?? [];
      const all = rows.flatMap((row) => partsOf(row, inner).map((part, at) => ({ row: part, isRest: at > 0 })));
      const rowsIn = (from: number, to: number): Row[] => all.slice(from, to).map(({ row }) => row);
      return { name, rows: rows.length, all, into: (page, from, to) => list.with(page, rowsIn(from, to)) };
    },
    join(usage, pages) {
      const rows: Row[] = [];
      for (const page of pages)
        for (const [at, row] of (list.of(page) ?? []).entries()) {
          const start = at === 0 && page.continued?.includes(name) ? rows.pop() : undefined;
          rows.push(start && inner ? inner.with(row, [...(inner.of(start) ?? []), ...(inner.of(row) ?? [])]) : row);
        }
      return list.with(usage, rows);
    },
  };
}

function partsOf<Row, Item>(row: Row, inner: Access<Row, Item> | undefined): Row[] {
  const items = inner?.of(row) ?? [];
  if (inner === undefined || items.length <= innerRowsMax) return [row];
  return Array.from({ length: Math.ceil(items.length / innerRowsMax) }, (_, at) =>
    inner.with(row, items.slice(at * innerRowsMax, (at + 1) * innerRowsMax)),
  );
}

type ListName = (typeof usageListNames)[number];
type CostListName = 'features' | 'groups' | 'projects' | 'unpriced';

function usageList<Name extends ListName, Item>(name: Name, inner?: Access<Usage[Name][number], Item>): SummaryList {
  const list: Access<Usage, Usage[Name][number]> = {
    of: (usage) => usage[name],
    with: (usage, rows) => ({ ...usage, [name]: rows }),
  };
  return listOf(name, list, inner);
}

function costList<Name extends CostListName, Item>(name: Name, inner?: Access<Costs[Name][number], Item>): SummaryList {
  const list: Access<Usage, Costs[Name][number]> = {
    of: ({ costs }) => costs?.[name],
    with: (usage, rows) => (usage.costs ? { ...usage, costs: { ...usage.costs, [name]: rows } } : usage),
  };
  return listOf(`costs.${name}`, list, inner);
}

const idleOwners: Access<FeatureUse, string> = {
  of: ({ named }) => named?.idleOwners,
  with: (use, names) => (use.named ? { ...use, named: { ...use.named, idleOwners: names } } : use),
};
const deniedUsers: Access<Usage['denials'][number], { user: string; times: number }> = {
  of: ({ byUser }) => byUser,
  with: (denial, byUser) => ({ ...denial, byUser }),
};
const consumers: Access<Usage['units'][number], { user: string; used: number }> = {
  of: ({ byUser }) => byUser,
  with: (units, byUser) => ({ ...units, byUser }),
};
const paidFeatures: Access<Costs['groups'][number], { feature: string; cents: number }> = {
  of: ({ features }) => features,
  with: (payer, features) => ({ ...payer, features }),
};

/** All lists that grow with a site. */
export const summaryLists: readonly SummaryList[] = /* @__PURE__ */ ifUsed(() => [
  usageList('features', idleOwners),
  usageList('pools'),
  usageList('users'),
  usageList('groups'),
  usageList('projects'),
  usageList('denials', deniedUsers),
  usageList('units', consumers),
  usageList('longHolds'),
  costList('features'),
  costList('groups', paidFeatures),
  costList('projects', paidFeatures),
  costList('unpriced'),
]);

/** The whole summary, from all its pages in order. */
export function joinPages(pages: readonly [Usage, ...Usage[]]): Usage {
  const { next: _next, totalRows: _totalRows, ...head } = pages[0];
  return summaryLists.reduce<Usage>((usage, list) => list.join(usage, pages), { ...head, cut: false });
}

import { plain, print, style } from '@lic/common/src/output/print.ts';
import type { Usage } from '@lic/protocol/api';
import type { Costs } from '@lic/protocol/internal/api';
import { plural } from '@lic/runtime/internal/text';
import { amountText, hoursText, mostText, showSection } from './report-texts.ts';

/** Further groups or projects share one row, so that the costs still add up. */
const payersMax = 20;

type Share = Pick<Usage['projects'][number], 'feature' | 'pool' | 'seatMs' | 'units'> & { readonly name: string };

/** Prints the use and the costs by group, and by project. */
export function showPayers({ groups, projects, costs }: Usage): void {
  showKind(
    'group',
    groups.map((row) => ({ ...row, name: row.group })),
    costs,
  );
  showKind(
    'project',
    projects.map((row) => ({ ...row, name: row.project })),
    costs,
  );
  const unpriced = [...new Set(costs?.unpriced.map(({ feature }) => plain(feature)))];
  if (unpriced.length > 0) print(style('dim', `Without a price: ${unpriced.join(', ')}`));
}

function showKind(kind: 'group' | 'project', shares: readonly Share[], costs: Costs | undefined): void {
  const payers = costs?.[`${kind}s`] ?? [];
  const names = [...new Set([...payers, ...shares].map(({ name }) => name))];
  if (costs === undefined && names.every((name) => name === '')) return;
  const paid = new Map(payers.map(({ name, cents }) => [name, cents]));
  const centsOf = (some: readonly string[]) => some.reduce((sum, name) => sum + (paid.get(name) ?? 0), 0);
  const row = (name: string, cents: number, use = '') =>
    costs ? [name, amountText(cents), `${((100 * cents) / (costs.cents || 1)).toFixed(1)}%`, use] : [name, use];
  const others = names.splice(payersMax);
  const useOf = (name: string) => mostText(shares.filter((share) => share.name === name).map(figureOf));
  showSection({
    title: `By ${kind}`,
    head: [kind.toUpperCase(), ...(costs ? [`COST ${plain(costs.currency)}>`, 'SHARE>'] : []), 'USE'],
    rows: [
      ...names.map((name) => row(plain(name) || `(no ${kind})`, centsOf([name]), useOf(name))),
      ...(others.length === 0
        ? []
        : [row(`(${others.length} more)`, centsOf(others), `use --csv ${kind}s for the full list`)]),
      ...(costs ? [row('(unused seats)', costs.unusedCents), row(style('bold', 'Total'), costs.cents)] : []),
    ],
  });
}

function figureOf({ feature, pool, seatMs, units }: Share): [string, string] {
  return [
    feature,
    units ? plural(units, 'unit') : `${hoursText(seatMs)} h${pool === undefined ? '' : ` of ${plain(pool)}`}`,
  ];
}

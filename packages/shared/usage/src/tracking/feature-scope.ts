import { isAbout } from '../records/selection.ts';
import type { RowId } from './terms.ts';

/**
 * The features that a query counts; undefined: all. Pools don't affect each other, so these features' figures are complete
 * if the scope has all that share a suite or tokens with them. The figures of any other feature are meaningless.
 */
export type FeatureScope = ReadonlySet<string> | undefined;

export const isInScope = ({ feature, pool }: RowId, scope: FeatureScope): boolean =>
  isAbout({ feature, ...(pool && { takes: pool }) }, scope);

/** Adds the suites and tokens that serve the features, all other features that those serve, and so on. */
export function widened(scope: ReadonlySet<string>, rows: readonly { readonly id: RowId }[]): ReadonlySet<string> {
  const related = rows.flatMap(({ id }) => (id.pool && isInScope(id, scope) ? [id.feature, id.pool.feature] : []));
  const wider = new Set([...scope, ...related]);
  return wider.size === scope.size ? scope : widened(wider, rows);
}

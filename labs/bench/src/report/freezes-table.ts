import { tunings } from '../failover/networks.ts';
import { freezeName } from '../failover/report.ts';
import { table } from './markdown.ts';
import { comparedCells } from './noise.ts';
import { originText } from './origin.ts';
import { type Run, rowOf, rowsOf } from './run.ts';

/** Whether the run includes the part `freezes`. */
export const hasFreezes = (run: Run): boolean =>
  tunings.some((tuning) => rowsOf(run, { what: freezeName(tuning) }).length > 0);

/** The table of frozen leaders under each tuning. */
export function freezes(run: Run): string {
  if (!hasFreezes(run))
    return 'The stored run lacks this part, so the table above compares unequal timeouts. `npm run bench -- --only freezes` measures it.';
  const rows = tunings.map((tuning) => {
    const what = freezeName(tuning);
    const own = rowOf(run, { what });
    const etcd = rowOf(run, { what, of: 'etcd' });
    return [tuning.name, ...comparedCells([own, etcd]), (own.median / etcd.median).toFixed(2)];
  });
  return `${table(['Timeouts', 'lic', 'etcd', 'lic ÷ etcd'], rows)}\n\n${originText(run.freezesOrigin ?? run)}`;
}

import { tunings } from '../failover/networks.ts';
import { freezeName } from '../failover/report.ts';
import { table } from './markdown.ts';
import { comparedCells } from './noise.ts';
import { type Run, rowOf } from './run.ts';

/** The table of frozen leaders under each tuning. */
export function freezes(run: Run): string {
  const rows = tunings.map((tuning) => {
    const what = freezeName(tuning);
    const own = rowOf(run, { what });
    const etcd = rowOf(run, { what, of: 'etcd' });
    return [tuning.name, ...comparedCells([own, etcd]), (own.median / etcd.median).toFixed(2)];
  });
  return table(['Timeouts', 'lic', 'etcd', 'lic ÷ etcd'], rows);
}

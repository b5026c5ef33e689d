import type { SummaryTable } from '@lic/protocol';
import type { FeatureFilter } from '@lic/protocol/internal/api';
import { connection } from '../../page/connection.ts';
import { saveFile } from '../../page/save-file.ts';
import { useTask } from '../../page/use-task.ts';
import { Failure } from '../../parts/loaded.tsx';
import type { Period } from './period.ts';

interface CsvProps {
  readonly table: SummaryTable;
  readonly query: Period & FeatureFilter & { readonly feature?: string };
  /** The values that the rows must have, by column. Undefined stands for an empty cell. */
  readonly where?: Readonly<Record<string, string | undefined>>;
  readonly text?: string;
}

/** Saves a table of the report. A plain link could not send the token. */
export function CsvButton({ table, query, where = {}, text = 'CSV' }: CsvProps) {
  const task = useTask();
  const save = async () => {
    const conditions = Object.entries(where).map(([column, value = '']) => `${column}=${value}`);
    const csv = await connection.current.endpoint.usageCsv({ ...query, table, where: conditions });
    const subject = new Set([query.feature ?? 'usage', ...Object.values(where), query.advised, query.q?.trim()]);
    saveFile(`${[...subject, table, query.from, query.to].filter(Boolean).join('-')}.csv`, csv);
  };
  return (
    <>
      <button
        type="button"
        class="small"
        aria-label={text === 'CSV' ? `Save CSV of ${table}` : undefined}
        aria-disabled={task.isRunning}
        onClick={() => task.isRunning || task.run(save)}
      >
        {text}
      </button>
      <Failure error={task.error} />
    </>
  );
}

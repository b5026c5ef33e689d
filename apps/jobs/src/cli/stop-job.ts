import { json } from 'node:stream/consumers';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { runtime } from '@lic/runtime';
import * as z from 'zod';
import { processTable } from '../run/process-table.ts';
import { stopJob } from '../run/stop-job.ts';

/** After an upgrade, the watchdog of a running `lic run` starts the new `lic`, so this format must stay readable. */
const processesSchema = z.array(
  z.object({
    // To `kill`, lower numbers mean whole process groups.
    pid: z.int().min(1),
    start: z.string().optional(),
    isProgram: z.boolean().optional(),
    isAsked: z.boolean().optional(),
  }),
);

/** `lic stop-job [GRACE]`, which only the watchdog of `lic run` starts. Standard input lists the job's processes. */
export async function stopGuardedJob(graceSeconds: number | undefined, _options: object): Promise<number> {
  const { data: processes } = processesSchema.safeParse(await json(process.stdin).catch(() => undefined));
  if (processes === undefined) throw usageError('This command is internal to `lic run`.');
  const how = { runtime, kills: graceSeconds !== undefined, graceMs: (graceSeconds ?? 0) * 1_000 };
  await stopJob(processes, { ...how, table: processTable, record() {}, warn() {} });
  return 0;
}

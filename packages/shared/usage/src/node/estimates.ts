import type { Runtime } from '@lic/interfaces';
import { spanOf } from '../figures/zone.ts';
import { EstimateJobs } from '../queries/estimate-jobs.ts';
import type { UsageReader } from '../queries/usage-reader.ts';
import { type Models, SeatEstimate } from '../renewal/estimate.ts';
import { rowKey } from '../tracking/terms.ts';
import type { DirectoryReader } from './directory-reader.ts';

/** Adds estimates to the reader of a directory. Their replays read a file in pieces, between which other queries run. */
export function withEstimates(
  reader: DirectoryReader,
  timers: Pick<Runtime, 'setTimer'>,
): DirectoryReader & Required<Pick<UsageReader, 'estimate'>> {
  const jobs = new EstimateJobs(timers, async (query, { signal, onProgress }) => {
    const { from, to, zone, target, nowMs, inForce } = query;
    const models: Models = new Map();
    const usage = await reader.summary({
      ...{ from, to, zone, target, nowMs, inForce, isWhole: true },
      relatedTo: query.feature,
      onModel: (use, model) => models.set(rowKey(use), model),
    });
    const estimate = new SeatEstimate(usage, query);
    const { features } = estimate;
    // The summary includes the records of its last moment, unless the query ends there.
    const span = { ...estimate.span, toMs: Math.min(estimate.span.toMs + 1, spanOf(query).toMs) };
    if (features.length > 0)
      await reader.replay({ span, features, inForce, onProgress, signal }, (record) => estimate.take(record));
    return estimate.end(models);
  });
  return { ...reader, estimate: (query) => jobs.ask(query) };
}

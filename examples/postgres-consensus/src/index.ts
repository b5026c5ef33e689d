import type { ConsensusContext, SharedConsensus } from '@lic/interfaces';
import { EngineConsensus } from '@lic/replication';
import { joinTriad } from './join.ts';
import { PollingEngine } from './polling-engine.ts';
import { openPostgres } from './postgres.ts';
import { parseSettings } from './settings.ts';

/** A consensus engine that keeps the log in PostgreSQL. Throws `OPTION_INVALID` for invalid settings. */
export function postgresEngine(settings: Readonly<Record<string, unknown>>): SharedConsensus {
  const { url, snapshotEntries, inFlightBytesMax } = parseSettings(settings);
  // Opening checks the URL, and makes no connection.
  void openPostgres(url).close();
  return {
    join: async (join) => joinTriad(openPostgres(url), join),
    create: <Result>(context: ConsensusContext) =>
      new EngineConsensus<Result>({
        context,
        inFlightMax: 10_000,
        inFlightBytesMax,
        open: async (machine, events) => () =>
          new PollingEngine({ database: openPostgres(url), context, machine, events, snapshotEntries }),
      }),
  };
}

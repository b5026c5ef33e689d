import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { inspectSegment } from '@lic/consensus/internal';
import { limitProcess } from '../servers/process-limits.ts';
import type { RefusedCalls } from '../servers/refused-calls.ts';
import { type FaultTools, healedWithEpisode, type Injector } from './fault.ts';

/** A write that goes past the limit is cut in the middle of a record. Bytes. */
const extraBytes = 100;
/** Standard input, output and error, and nothing more. */
const descriptors = 3;

/** Temporary disk faults, which lose no written data. */
export function diskFaults(
  { triad, disks }: FaultTools,
  refused: RefusedCalls,
): Record<'diskFull' | 'fileTooLarge' | 'noDescriptors' | 'refusedCalls', Injector> {
  return {
    diskFull: async ({ server, restarts }) => {
      if (restarts) await triad.stopServer(server, 'SIGKILL');
      const disk = disks.of(server);
      disk.fill();
      // The server then starts on a full disk.
      if (restarts) triad.startServer(server);
      return () => disk.empty();
    },
    fileTooLarge: ({ server }) => {
      if (!triad.isUp(server)) return healedWithEpisode;
      return whileUp(
        server,
        limitProcess(triad.pidOf(server), 'fsize', writtenBytes(disks.logOf(server)) + extraBytes),
      );
    },
    noDescriptors: ({ server }) => {
      if (!triad.isUp(server)) return healedWithEpisode;
      return whileUp(server, limitProcess(triad.pidOf(server), 'nofile', descriptors));
    },
    refusedCalls: async ({ server, restarts }) => {
      if (!triad.isUp(server)) return healedWithEpisode;
      if (!restarts) return refused.begin(triad.pidOf(server));
      await triad.stopServer(server, 'SIGKILL');
      const { under, count } = refused.fromStart();
      triad.startServer(server, under);
      // The end of the episode restarts the server without tracing.
      return async () => {
        await triad.stopServer(server, 'SIGKILL');
        count();
      };
    },
  };

  function whileUp(server: string, heal: () => void): () => void {
    const pid = triad.pidOf(server);
    return () => {
      if (triad.isUp(server) && triad.pidOf(server) === pid) heal();
    };
  }
}

/** The written length of a log's newest segment, or 0 without one. */
export function writtenBytes(directory: string): number {
  const segments = readdirSync(directory)
    .filter((name) => name.endsWith('.seg'))
    .flatMap((name) => inspectSegment(readFileSync(join(directory, name))) ?? []);
  return segments.toSorted((a, b) => b.number - a.number)[0]?.offset ?? 0;
}

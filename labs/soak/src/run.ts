import { type NemesisLabParts, withNemesis } from '@lic/fault-lab/lab';
import type { Episode } from '@lic/fault-lab/nemesis/plan';
import { recover } from '@lic/fault-lab/recovery';
import { hourMs } from '@lic/runtime/internal/durations';
import { licCommand } from '@lic/support/lic-process';
import { sharedMs } from '@lic/support/process-usage';
import { serverNames } from '@lic/support/triad-under-test';
import { soakEpisodes, steadyEpisodes } from './load/soak-episodes.ts';
import { heldFeatures, meteredFeature, soakFeatures } from './load/soak-features.ts';
import { soakWorkload } from './load/soak-workload.ts';
import type { Part, SoakLine } from './soak-record.ts';
import { watchedBy } from './watch/process-watch.ts';
import { Watch } from './watch/watch.ts';

/** Options of a soak. */
export interface SoakParts {
  readonly seed: number;
  readonly forMs: number;
  /** The number of clients that are connected at a time. */
  readonly clients: number;
  readonly write: (line: SoakLine) => void;
}

const hostNames = ['desk-1', 'desk-2', 'desk-3'];
/** The share of the time, at the start and again at the end, in which servers are killed and lose their data. */
const stormShare = 1 / 6;
/** Frequent snapshots, so that missing compaction shows early. */
const snapshotEntries = 4_000;
/** Room for logs, snapshots and a copy of all that; and for the usage record of an hour. */
const diskBytes = { atFirst: 256 * 1_048_576, perHour: 64 * 1_048_576 };
/** Long enough for thousands of clients to reconnect simultaneously. */
const recoveryMsMax = 300_000;

/**
 * Runs thousands of changing clients under faults, and then requires a full recovery. Reports the results through
 * `write`.
 */
export function runSoak({ seed, forMs, clients, write }: SoakParts): Promise<void> {
  let startedMs = sharedMs();
  const nowMs = (): number => sharedMs() - startedMs;
  const say = (what: string): void => write({ atMs: nowMs(), kind: 'event', what });
  const find = (what: string): void => write({ atMs: nowMs(), kind: 'finding', what });
  const parts: NemesisLabParts = {
    seed,
    names: hostNames,
    licensed: soakFeatures,
    features: [...heldFeatures, meteredFeature],
    clients: Math.ceil(clients / hostNames.length),
    workload: soakWorkload,
    writes: 'tallies',
    diskBytes: diskBytes.atFirst + Math.ceil(forMs / hourMs) * diskBytes.perHour,
    // Long timeouts, so that load on the shared machine is not mistaken for a lost server.
    settings: { snapshotEntries, profile: { round: '400ms', electionTimeoutMin: '1s', electionTimeoutMax: '4s' } },
    programs: async (directory) => {
      const [command, ...program] = licCommand;
      const node = watchedBy(directory);
      return { lic: [command, ...node, ...program], node };
    },
    say,
  };
  return withNemesis(parts, async ({ directory, triad, clientHosts }, nemesis) => {
    // The soak's clock starts once the servers are up.
    startedMs = sharedMs();
    const watch = new Watch({ triad, clientHosts, directory, write, startedMs });

    const play = async (part: Part, episodes: Iterable<Episode>, untilMs: number): Promise<void> => {
      write({ atMs: nowMs(), kind: 'part', part });
      for (const episode of episodes) {
        if (nowMs() >= untilMs) break;
        try {
          await nemesis.play(episode);
        } catch (error) {
          find(`after ${episode.faults.map(({ kind }) => kind).join(', ')}: ${String(error)}`);
          nemesis.heal();
        }
      }
    };

    watch.start();
    try {
      await play('storm', soakEpisodes(seed, hostNames), forMs * stormShare);
      const pids = serverNames.map((name) => triad.pidOf(name));
      await play('lasting', steadyEpisodes(seed + 1, hostNames), forMs * (1 - stormShare));
      for (const [at, name] of serverNames.entries())
        if (triad.pidOf(name) !== pids[at]) find(`${name} ended by itself:\n${triad.logOf(name).slice(-5).join('\n')}`);
      await play('last storm', soakEpisodes(seed + 2, hostNames), forMs);
      write({ atMs: nowMs(), kind: 'part', part: 'recovery' });
      const status = await recover({ triad, clientHosts }, heldFeatures, recoveryMsMax);
      write({
        atMs: nowMs(),
        kind: 'end',
        stateHash: status.servers[0]?.stateHash,
        faults: Object.fromEntries(nemesis.counts),
      });
    } catch (error) {
      find(`in the end: ${String(error)}`);
      find(`lic status: ${await triad.status().then(JSON.stringify, String)}`);
    } finally {
      watch.stop();
      await watch.sample();
    }
  });
}

import { cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sleep, until } from '@lic/support/waiting';
import { isHealthy, statusOf } from '../servers/health.ts';
import { type FaultTools, healedWithEpisode, type Injector } from './fault.ts';

/** The time limit for a server to regain its vote or to catch up, on a busy machine. */
const admittedMsMax = 180_000;
/** The age of the restored copy. Many seats are granted in that time. */
const copyAgeMs = 3_000;
/** An early entry of the log, which later ones prove to have been synced. */
const damagedByte = 8_192;

/**
 * Faults that destroy a server's data. A triad can't recover from two at a time, so each waits until all three
 * servers are in sync and can vote, and lasts until the server can vote again.
 */
export function dataLossFaults(tools: FaultTools): Record<'restored' | 'emptied' | 'damaged', Injector> {
  const { triad, disks, logs, say } = tools;
  const allHealthy = () => triad.until('all three servers are in sync, with a vote', isHealthy, admittedMsMax);

  /** Waits until a server can vote again. Repairs it if it reports that it needs an operator. */
  const admitted = async (server: string): Promise<void> => {
    await until(
      `${server} can vote again`,
      async () => {
        const { state, trouble, member } = statusOf(await triad.status(), server);
        if (state === 'learner' && trouble !== undefined) {
          const code = await triad.run(server, 'repair', server).ended();
          say(`lic repair ${server}: ${code === 0 ? 'done' : 'not yet'} (${trouble})`);
        }
        return (member === 'voter' && (state === 'standby' || state === 'in-control')) || undefined;
      },
      { boundMs: admittedMsMax },
    );
  };

  const whileDown = async (server: string, change: (data: string) => void): Promise<void> => {
    await triad.stopServer(server, 'SIGKILL');
    logs.keep(server);
    change(triad.dataOf(server));
    triad.startServer(server);
  };

  return {
    restored: async ({ server }) => {
      await allHealthy();
      const copy = `${triad.dataOf(server)}.old`;
      await whileDown(server, (data) => cpSync(data, copy, { recursive: true }));
      await allHealthy();
      await sleep(copyAgeMs);
      await whileDown(server, (data) => {
        rmSync(data, { recursive: true });
        renameSync(copy, data);
      });
      await admitted(server);
      return healedWithEpisode;
    },
    emptied: async ({ server }) => {
      await allHealthy();
      await whileDown(server, (data) => rmSync(data, { recursive: true }));
      await admitted(server);
      return healedWithEpisode;
    },
    damaged: async ({ server }) => {
      await allHealthy();
      await whileDown(server, () => {
        const directory = disks.logOf(server);
        const [first = ''] = readdirSync(directory)
          .filter((name) => name.endsWith('.seg'))
          .toSorted();
        const bytes = readFileSync(join(directory, first));
        bytes[damagedByte] = 0xff - (bytes[damagedByte] ?? 0);
        const damaged = `${directory}.damaged`;
        // Writes a new file, because the checker needs the archived one unchanged.
        writeFileSync(damaged, bytes);
        renameSync(damaged, join(directory, first));
      });
      await admitted(server);
      return healedWithEpisode;
    },
  };
}

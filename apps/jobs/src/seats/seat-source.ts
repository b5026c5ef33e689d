import type { SeatRequest } from '@lic/common/src/command-line/seat-options.ts';
import type { LocalLicenseOptions } from '@lic/common/src/remote/seat-client.ts';
import type { ConnectOptions, Purpose } from '@lic/common/src/remote/server-list.ts';
import { errorMessage, isLicError, type Runtime } from '@lic/interfaces';
import { environmentProject } from '@lic/runtime/internal/input';
import { takeFromAgent } from './agent-seats.ts';
import { agentAddress, configuredSocketPath, defaultSocketPath } from './agent-socket-path.ts';
import type { SeatClient } from './client-seats.ts';
import type { HeldSeats, Refusal, TakeOptions } from './held-seats.ts';

/** Options of commands that take seats from an agent or the servers. */
export interface SeatSourceOptions extends ConnectOptions, Purpose, LocalLicenseOptions {
  /** Use the agent at `LIC_AGENT`, or else at the default socket. */
  readonly agent?: boolean;
}

/** The source of a command's seats: an agent on this machine, or the servers. */
export interface SeatSource extends AsyncDisposable {
  /** Rejects like `takeSeats`. */
  take(wanted: SeatRequest, options: TakeOptions): Promise<HeldSeats | Refusal>;
}

/**
 * Uses an agent if one is named and answers, else the servers. An agent named only by the environment is ignored if the
 * command line names servers, and any agent in a booked job, whose key it does not have. `warn` is called if the
 * agent does not answer. `runtime` is that of the command's own client.
 */
export function seatSource(options: SeatSourceOptions, warn: (line: string) => void, runtime?: Runtime): SeatSource {
  const { project = environmentProject(), product } = options;
  const namesServers = (options.servers ?? options.dir ?? options.vendor ?? options.activation) !== undefined;
  const isAgentNamed = options.agent === true || (configuredSocketPath() !== undefined && !namesServers);
  const mayBeLocal = options.localLicenses === true || options.trial !== undefined;
  const isAgentWanted = isAgentNamed && !mayBeLocal && !process.env['LIC_BOOKING'];
  let client: Promise<SeatClient> | undefined;
  return {
    async take(wanted, how) {
      const path = isAgentWanted ? agentAddress(configuredSocketPath() ?? defaultSocketPath()) : undefined;
      try {
        if (path !== undefined) return await takeFromAgent(path, { ...wanted, project, product }, how);
      } catch (error) {
        if (!isLicError(error, 'NO_AGENT')) throw error;
        warn(`${errorMessage(error)} Connecting to the servers directly.`);
      }
      // Loaded only if needed: it costs more than the rest of a short job.
      const { takeSeats } = await import('./client-seats.ts');
      client ??= createSeatClient(options, runtime);
      // A command that may wait for a seat also waits for servers that are starting.
      return takeSeats(await client, wanted, { ...how, failFast: (wanted.waitMs ?? 0) === 0 });
    },
    async [Symbol.asyncDispose]() {
      await (await client?.catch(() => undefined))?.close();
    },
  };
}

async function createSeatClient(options: SeatSourceOptions, runtime: Runtime | undefined): Promise<SeatClient> {
  return (await import('@lic/common/src/remote/seat-client.ts')).seatClient(options, runtime);
}

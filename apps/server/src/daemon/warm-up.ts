import { setFlagsFromString } from 'node:v8';
import type { ConsensusTiming, Runtime } from '@lic/interfaces';
import type { Server } from '@lic/server-app';

/** How long after its start a server first checks whether it is a standby, and how often it checks again. */
const checkEveryMs = 5_000;
/** With a longer minimum election timeout, the operator does not count milliseconds of a failover. */
const electionTimeoutMsMax = 3_000;

/** The parts of {@link warmUpAsStandby}. */
export interface WarmUpParts {
  readonly server: Pick<Server, 'inspect'>;
  readonly runtime: Pick<Runtime, 'setTimer'>;
  readonly timing: ConsensusTiming;
  /** Default: {@link rehearseForGood}. */
  readonly rehearse?: (isWanted: () => boolean) => Promise<unknown>;
}

/**
 * Lets a standby rehearse a failover, once. Otherwise V8 compiles the code of elections and of the leader during the
 * real failover, which nearly doubles its CPU time. The rehearsal stops if the server is needed for anything else,
 * and is not repeated, since a real election runs the same code. For that reason a leader needs none.
 */
export function warmUpAsStandby({ server, runtime, timing, rehearse = rehearseForGood }: WarmUpParts): void {
  if (timing.electionTimeoutMinMs > electionTimeoutMsMax) return;
  const isStandby = (): boolean => server.inspect().state === 'standby';
  const checkLater = (): void => void runtime.setTimer(checkEveryMs, check, { keepAlive: false });
  const check = (): void => {
    // A failed rehearsal only leaves the code cold.
    if (isStandby()) rehearse(isStandby).catch(() => {});
    else if (server.inspect().state !== 'in-control') checkLater();
  };
  checkLater();
}

/** V8 would discard the compiled code again after some garbage collections, long before most failovers. */
async function rehearseForGood(isWanted: () => boolean): Promise<void> {
  setFlagsFromString('--no-flush-bytecode');
  const { rehearseFailover } = await import('./rehearsal.ts');
  await rehearseFailover(isWanted);
}

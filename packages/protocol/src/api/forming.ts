// The console imports this file, so it must not import a schema.
import { troubleCodeOf } from '../trouble.ts';
import type { Notice, StatusReport } from '../values.ts';

/** What people are shown while a new triad waits for its servers. */
export interface Forming {
  /** Says which servers are missing. */
  readonly text: string;
  /** The notices that the wait does not explain, such as a refused certificate. */
  readonly notices: readonly Notice[];
}

/**
 * Describes a triad whose running servers have never formed it, and only wait for the others. The result is undefined
 * if any server has data, or if something else prevents the forming, such as different licenses.
 */
export function describeForming({
  quorum,
  servers,
  noticeDetails,
}: Pick<StatusReport, 'quorum' | 'servers' | 'noticeDetails'>): Forming | undefined {
  const running = servers.filter(({ state }) => state !== 'unreachable');
  const areWaiting = running.every(
    (server) => server.state === 'forming' && (!server.trouble || troubleCodeOf(server) === 'FORMING'),
  );
  if (quorum || running.length === 0 || !areWaiting) return undefined;
  const missing = servers.filter((server) => !running.includes(server)).map(({ name }) => name);
  return { text: waitText(missing), notices: noticeDetails.filter((one) => !isPartOfWait(one)) };
}

function isPartOfWait({ code, cause }: Notice): boolean {
  if (code !== 'SERVER_LOST') return code === 'NO_QUORUM' || code === 'SERVER_TROUBLE';
  return cause?.code === 'NO_CONNECTION';
}

function waitText(missing: readonly string[]): string {
  if (missing.length === 0) return 'All servers are up and about to form the triad.';
  const advice =
    missing.length === 1
      ? 'Start that server, or check the firewall. To form the triad without it, run `lic form`.'
      : 'Start those servers, or check the firewall.';
  return `Waiting for ${missing.join(' and ')}. ${advice}`;
}

import type { StatusEvent } from '@lic/http-api/internal';

const votingStates: readonly string[] = ['in-control', 'standby', 'candidate'];

/** Whether a report has no leader, but a majority of servers that can elect one, as it may during a handover. */
export function isBetweenLeaders({ quorum, servers }: Pick<StatusEvent, 'quorum' | 'servers'>): boolean {
  return !quorum && servers.filter(({ state }) => votingStates.includes(state)).length > servers.length / 2;
}

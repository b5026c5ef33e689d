import type { Notice } from '@lic/protocol';
import { noticeText } from '@lic/protocol/internal';
import type { Condition } from './scenario.ts';

/** The kind of condition that each code claims. Other codes, such as `NO_QUORUM`, report only an effect. */
const claims: Readonly<Record<string, Condition['kind']>> = {
  DISK_SLOW: 'slowSyncs',
  CONTROL_GIVEN_UP: 'slowSyncs',
  LINK_SLOW: 'longRoundTrips',
  SERVER_PAUSING: 'pauses',
  ADDRESS_UNREACHABLE: 'firewall',
  LARGE_MESSAGES_LOST: 'largeMessagesLost',
};

/** The codes that report an effect which any of the conditions may have. */
const effects: ReadonlySet<string> = new Set([
  'NO_QUORUM',
  'SERVER_LOST',
  'SERVER_BEHIND',
  'SERVER_TROUBLE',
  'LINK_DOWN',
  'FREQUENT_ELECTIONS',
]);

function serversOf(condition: Condition): readonly string[] {
  return 'servers' in condition ? condition.servers : condition.paths.flatMap(({ from, to }) => [from, to]);
}

function claimOf({ code, text }: Notice): Condition['kind'] | undefined {
  // A server that has no link is reported with the reason for which its new connections fail.
  return /Connections to \S+ time out/.test(text) ? 'firewall' : claims[code];
}

/** Whether the notice names the kind of one of the conditions, and a server that has that condition. */
export function namesTrueCause(notice: Notice, conditions: readonly Condition[]): boolean {
  return conditions.some(
    (condition) =>
      condition.kind === claimOf(notice) && serversOf(condition).some((name) => noticeText(notice).includes(name)),
  );
}

/** Whether the notice sends an administrator after a fault that does not exist. */
export function misleads(notice: Notice, conditions: readonly Condition[]): boolean {
  return !effects.has(notice.code) && !namesTrueCause(notice, conditions);
}

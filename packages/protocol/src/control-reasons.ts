import type { StatusReport } from './values.ts';

/** The reasons why a server became leader, each with its text for users. `from` is the previous leader. */
const controlReasons = {
  election: () => 'it was elected while there was no leader',
  failover: (from) => `${from} was lost`,
  failback: (from) => `${from} handed control back to the preferred server`,
  transfer: (from) => `an administrator transferred control from ${from}`,
  drain: (from) => `${from} was drained`,
  alarm: (from) => `${from} had a clock or disk problem`,
  certificate: (from) => `a proxy rejected the certificate of ${from}`,
  stop: (from) => `${from} was stopped`,
  handover: (from) => `${from} handed control over`,
} satisfies Record<string, (from: string) => string>;

export type ControlReason = keyof typeof controlReasons;

/** Why a server became leader, as a clause that can follow "because". */
export function controlReasonText({ reason, from = 'another server' }: NonNullable<StatusReport['control']>): string {
  const known = Object.entries(controlReasons).find(([name]) => name === reason)?.[1];
  return (known ?? controlReasons.handover)(from);
}

import type { StatusReport } from './values.ts';

/** The reasons why a server became leader, each with its text for users. `from` is the previous leader. */
const controlReasons = {
  election: () => 'it was elected while no server was in control',
  failover: (from) => `${from} was lost`,
  failback: (from) => `${from} gave control back to the preferred server`,
  transfer: (from) => `an administrator moved control from ${from}`,
  drain: (from) => `${from} was drained`,
  alarm: (from) => `${from} had trouble with its clock or disk`,
  certificate: (from) => `a proxy refused the certificate of ${from}`,
  stop: (from) => `${from} was stopped`,
  handover: (from) => `${from} handed control over`,
} satisfies Record<string, (from: string) => string>;

export type ControlReason = keyof typeof controlReasons;

/** Why a server became leader, as a clause that can follow "because". */
export function controlReasonText({ reason, from = 'another server' }: NonNullable<StatusReport['control']>): string {
  const known = Object.entries(controlReasons).find(([name]) => name === reason)?.[1];
  return (known ?? controlReasons.handover)(from);
}

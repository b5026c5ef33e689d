// Whether the new servers can take over the hosted ledger. All functions are pure.
import type { HostedAdmins } from '../../hosting-protocol/hosted-admins.ts';

/** The default of `ledgerVersionMax`, in a request and in a stored move. */
const unnamedVersion = 12;

interface Machine {
  readonly ledgerVersionMax?: number | undefined;
}

/** The highest ledger version that all of the machines know. */
export function versionKnownBy(machines: readonly Machine[]): number {
  return Math.min(...machines.map(({ ledgerVersionMax = unnamedVersion }) => ledgerVersionMax));
}

/** Whether a backup that all of the machines can read would lack a part of the hosted ledger. */
export function isAnyOutdated(machines: readonly Machine[], report: HostedAdmins | undefined): boolean {
  return report?.ledgerVersionMin !== undefined && versionKnownBy(machines) < report.ledgerVersionMin;
}

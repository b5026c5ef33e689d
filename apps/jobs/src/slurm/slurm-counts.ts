import { availableSeats } from './available-seats.ts';
import { identityOf } from './job-request.ts';
import { runCommand, type SlurmRecord } from './slurm-commands.ts';
import type { SlurmJob } from './slurm-jobs.ts';
import type { SlurmLicense } from './slurm-licenses.ts';
import type { VendorSeats } from './vendor-seats.ts';

/**
 * The free seats that Slurm may give to jobs. It has one count for all users, so seats that the policy reserves are
 * included only if they are for the cluster's nodes, or for one of the pending jobs.
 */
export async function seatsToOffer(
  seats: VendorSeats,
  license: SlurmLicense,
  pending: readonly SlurmJob[],
): Promise<number> {
  const sources = seats.sources(license);
  if (!sources.some(({ pool }) => pool.reserved)) return availableSeats(license.feature, sources).free;

  const nodes = [
    ...new Set((await runCommand(['sinfo', '--all', '--Node', '--noheader', '--format=%N'])).match(/\S+/g)),
  ];
  const onNodes = await seats.forClients(
    license,
    nodes.map((host) => ({ host })),
  );
  const forAnybody = onNodes.reduce((most, { free }) => Math.max(most, free), 0);
  const bestNode = nodes[onNodes.findIndex(({ free }) => free === forAnybody)] ?? '';
  const owners = new Map(pending.map((job) => [`${job.user} ${job.account}`, identityOf(job, bestNode)]));
  const forOwners = await seats.forClients(license, [...owners.values()]);
  return forOwners.reduce((most, { free }) => Math.max(most, free), forAnybody);
}

/**
 * With `AccountingStorageEnforce`, the user must have an association, and root always has one. An infinite reservation
 * lasts a year.
 */
const reservationTerms = ['Users=root', 'StartTime=now', 'Duration=infinite', 'Flags=LICENSE_ONLY'];

/**
 * The arguments of the `scontrol` commands after which Slurm reserves the seats of a license that jobs can't get. A
 * lower total would make `sbatch` reject larger jobs instead of queueing them.
 */
export function reservationCommands(
  license: string,
  seats: number,
  reservations: readonly SlurmRecord[],
): readonly (readonly string[])[] {
  const known = reservations.find((one) => one.get('ReservationName') === `lic_${license}`);
  const name = `ReservationName=lic_${license}`;
  const update = ['update', name, `Licenses=${license}:${seats}`];
  if (seats > 0 && known?.get('State') === 'ACTIVE')
    return known.get('Licenses') === `${license}:${seats}` ? [] : [update];
  return [
    // Since 25.11, Slurm refuses a reservation of 0 licenses.
    ...(known === undefined ? [] : [['delete', name]]),
    // A new reservation must fit beside the site's own ones of the whole year. An update need not.
    ...(seats > 0 ? [['create', 'reservation', name, `Licenses=${license}:1`, ...reservationTerms]] : []),
    ...(seats > 1 ? [update] : []),
  ];
}

import type { StatusReport } from '@lic/protocol';
import { runCommand, show } from './slurm-commands.ts';
import { freeSeats, type SlurmLicense } from './slurm-licenses.ts';

/**
 * Keeps a reservation for each license of one vendor, of the seats that jobs can't get because others use them. A
 * lower total would make `sbatch` reject larger jobs instead of queueing them.
 *
 * @param licenseOf Undefined for a license of another vendor.
 * @param booked The seats that running jobs have booked, by Slurm's name.
 */
export async function reserveSeatsOfOthers(
  report: StatusReport,
  licenseOf: (name: string) => SlurmLicense | undefined,
  booked: ReadonlyMap<string, number>,
): Promise<void> {
  const reservations = await show('reservations');
  for (const fields of await show('licenses')) {
    const name = fields.get('LicenseName') ?? '';
    const license = licenseOf(name);
    if (license === undefined) continue;
    const forJobs = freeSeats(license.feature, report) + (booked.get(name) ?? 0);
    const licenses = `${name}:${Math.max(0, Number(fields.get('Total')) - forJobs)}`;
    const reservation = `lic_${name}`;
    const known = reservations.find((one) => one.get('ReservationName') === reservation);
    const named = [`ReservationName=${reservation}`, `Licenses=${licenses}`];
    if (known === undefined) await runCommand(['scontrol', 'create', 'reservation', ...named, ...reservationTerms]);
    else if (known.get('Licenses') !== licenses) await runCommand(['scontrol', 'update', ...named]);
  }
}

/** An infinite reservation lasts a year, and is then created again. */
const reservationTerms = ['Users=nobody', 'StartTime=now', 'Duration=infinite', 'Flags=LICENSE_ONLY'];

import { dayText } from '../../stores/recorded-time.ts';
import type { Failure, Failures } from '../order/source-failures.ts';
import { reworded } from '../sources/key-advice.ts';
import type { Attempts } from './attempts.ts';
import { pathOf } from './record.ts';
import type { StoredRecord } from './record-store.ts';

/** An expired activation, and how it has denied a call. */
interface ExpiredDenial {
  readonly record: StoredRecord;
  readonly failure: Failure;
}

/** Finds the activations that have denied a call because they have expired. */
export function expiredDenials(records: readonly StoredRecord[], failures: Failures): readonly ExpiredDenial[] {
  return records.flatMap((record) =>
    [...failures]
      .filter(([{ name }, { code }]) => name.path === pathOf(record, 'lic') && (record.error || code === 'EXPIRED'))
      .map((failure) => ({ record, failure })),
  );
}

const purchasable = new Set([
  'UNKNOWN_FEATURE',
  'VERSION_NOT_LICENSED',
  'RELEASE_NOT_COVERED',
  'NO_SEATS',
  'COUNT_TOO_HIGH',
]);

/** Finds the activations that have denied a call for lack of something that the user may have bought since. */
export function lackingRecords(usable: readonly StoredRecord[], failures: Failures): readonly StoredRecord[] {
  return usable.filter((record) =>
    [...failures].some(([{ name }, { code }]) => name.path === pathOf(record, 'lic') && purchasable.has(code)),
  );
}

/** Chooses among the denials of ended files, and says why that file was not refreshed. */
export async function explained(denials: readonly ExpiredDenial[], attempts: Attempts): Promise<Failure | undefined> {
  const ended = denials.filter(({ record }) => record.error === undefined);
  const all = await Promise.all(ended.map(async (one) => ({ ...one, ...(await attempts.read(one.record)) })));
  const chosen = all.find(({ refusal }) => refusal === undefined) ?? all[0];
  if (chosen?.code === undefined) return chosen?.failure;
  const { record, failure, code, message = '' } = chosen;
  const lastDay = dayText((record.fileEndsAtMs ?? 0) - 1);
  const advice = code === 'ACTIVATION_UNAVAILABLE' ? 'Go online, and try again. ' : '';
  const cause = `This machine's license file expired on ${lastDay}, and could not be refreshed.`;
  return [failure[0], reworded(failure[1], `${cause} ${advice}${message}`)];
}

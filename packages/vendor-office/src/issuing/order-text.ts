import { plain } from '@lic/interfaces';
import { dateOf, dayOf } from '../input/calendar.ts';
import { type LicenseEntry, nameOf } from '../journal/entries.ts';
import { ancestryOf, headsOf, parentsOf } from '../journal/forks.ts';
import { periodOf, subtractPeriods } from './periods.ts';

/** What one of a customer's files has changed: `add: +2 studio from 2027-04-12 until 2028-01-10`. */
export function describeChange(entry: LicenseEntry, files: readonly LicenseEntry[]): string {
  const reasons = entry.reasons.join(', ');
  const [parent, ...merged] = parentsOf(entry, files);
  if (merged.length > 0) return reasons;
  const products = new Set([...entry.holdings, ...(parent?.holdings ?? [])].map(({ product }) => product));
  const seats = [...products].flatMap((product) => {
    const periodsIn = (one?: LicenseEntry) =>
      (one?.holdings ?? []).filter((held) => held.product === product).map(periodOf);
    const [before, after] = [periodsIn(parent), periodsIn(entry)];
    const lost = subtractPeriods(before, after).map((one) => ({ ...one, amount: -one.amount }));
    return [...lost, ...subtractPeriods(after, before)]
      .filter(({ last }) => last >= dayOf(entry.at))
      .map(({ first, last, amount }) => {
        const until = last === Infinity ? '' : ` until ${dateOf(last)}`;
        return `${amount > 0 ? '+' : ''}${amount} ${product} from ${dateOf(first)}${until}`;
      });
  });
  const known = maintenanceIn(parent).map((pair) => pair.join());
  const maintained = maintenanceIn(entry)
    .filter((pair) => !known.includes(pair.join()))
    .flatMap(([, until]) => (until === null ? [] : `maintenance until ${until}`));
  const replaced = (entry.replaced ?? []).map(({ name }) => `new ${name}`);
  const { machines } = entry.sale ?? {};
  const places =
    machines === undefined || machines === parent?.sale?.machines
      ? []
      : [`${machines} desktop${machines === 1 ? '' : 's'}`];
  const details = [...seats, ...places, ...new Set(maintained), ...replaced];
  return details.length === 0 ? reasons : `${reasons}: ${details.join('; ')}`;
}

function maintenanceIn(entry: LicenseEntry | undefined): [feature: string, until: string | null][] {
  return [entry, ...(entry?.holdings ?? [])].flatMap((one) => Object.entries(one?.maintenance ?? {}));
}

/** Names an order in a message: its file, day, reference and change. */
export function describeOrder(entry: LicenseEntry, files: readonly LicenseEntry[]): string {
  const reference = entry.reference === undefined ? '' : `${entry.reference}, `;
  return plain(`${nameOf(entry)} of ${entry.at.slice(0, 10)} (${reference}${describeChange(entry, files)})`);
}

/** The orders that one of the newest files lacks, and the command that issues all. Undefined without a fork. */
export function describeFork(files: readonly LicenseEntry[]): string | undefined {
  const heads = headsOf(files);
  const customer = heads[1]?.customer;
  if (customer === undefined) return undefined;
  const ancestries = heads.map((head) => ancestryOf(head, files));
  const concerned = files.filter((one) => ancestries.some((ancestry) => !ancestry.has(one)));
  return [
    `Copies of the office have issued to ${customer} independently, and no file has all of these orders:`,
    ...concerned.map((one) => `  ${describeOrder(one, files)}`),
    `Issue one that has them with: lic issue ${customer} --merge -k KEY`,
  ].join('\n');
}

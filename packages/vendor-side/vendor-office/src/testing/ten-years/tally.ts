/** The orders and outcomes that a search must reach. */
const kinds = [
  'add-on',
  'rental beside lapsed maintenance',
  'permanent seats beside a longer rental',
  'renewal',
  'renewal with another product',
  'renewal of a lapsed rental with maintenance',
  'maintenance renewed beside a lapsed rental',
  'maintenance reinstated with a start',
  'update of permanent seats beside rented ones',
  'update of a part of a pool',
  'update to a suite',
  'update with new prepaid units',
  'reduction',
  'reduction among permanent and rented seats',
  'swap of a rental beside permanent seats',
  'undo',
  'undo of a first order',
  'cancellation',
  'purchase after a refund',
  'order after a revocation',
  'merge',
  'rehost that leaves a second triad',
  'second machine for a single seat',
  'single seat for one process',
  'single seat for any number of processes',
  'add-on listed as ending',
  'ambiguous order',
  'order without a warning',
  'refusal for lack of confirmation',
  'confirmed excess',
  'confirmed harm to use at a load',
  'confirmed harm to use on a later day',
] as const;

export type Kind = (typeof kinds)[number];

/** How often each kind has occurred. */
export class Tally {
  readonly counts = new Map<Kind, number>(kinds.map((kind) => [kind, 0]));

  count(...some: readonly (Kind | false)[]): void {
    for (const kind of some) if (kind !== false) this.counts.set(kind, this.counts.get(kind)! + 1);
  }
}

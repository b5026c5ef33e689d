import { printError } from '@lic/common/src/output/print.ts';
import type { Usage } from '@lic/protocol/api';

/** Says on standard error what a report does not list. */
export function showOmissions({ folded, omitsIdlePeriods }: Pick<Usage, 'folded' | 'omitsIdlePeriods'>): void {
  if (folded !== undefined)
    printError(
      `This period has too many ${new Intl.ListFormat('en').format(folded)} to tell them all apart, so the later ones count as one, named "(others)". Hours, units and costs add up, but counts of people and hosts are lower bounds. For more names, choose a shorter period, or use --user or --feature.`,
    );
  if (omitsIdlePeriods === true)
    printError('Periods in which a feature was not used are left out, because there are too many to list.');
}

import { plain, print, style } from '@lic/common/src/output/print.ts';
import { momentText } from '@lic/common/src/output/readable.ts';
import { wordedText } from '@lic/core/internal/ledger';
import { pluralForm } from '@lic/runtime/internal/text';
import type { Incidents } from '@lic/usage';

/** Prints incidents, followed by an empty line; nothing if there are none. */
export function showIncidents(all: readonly Incidents[]): void {
  if (all.length === 0) return;
  const total = all.reduce((sum, { times }) => sum + times, 0);
  print(style('red', `The servers have recorded ${pluralForm(total, 'an incident', `${total} incidents`)}:`));
  for (const { code, times, first, last, record, text } of all) {
    const more = times === 1 ? '' : `, the last of ${times} since ${momentText(first)}`;
    print(plain(`  ${code} at ${momentText(last)}, record ${record}${more}`));
    if (text !== undefined) print(plain(`    ${wordedText(text)}`));
  }
  print('');
}

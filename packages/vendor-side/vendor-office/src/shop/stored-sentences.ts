import type { TimelineLoss } from '@lic/core';
import { firstDayText } from '@lic/core/internal';
import { pluralForm } from '@lic/runtime/internal/text';
import { type Cause, inWords } from '../causes/cause.ts';

/**
 * The sentence that is stored for a reason why an order waits. The order's digest covers it, and 0.6.0 stored nothing
 * else, so these sentences keep their released wording. Commands and pages show the cause's current wording.
 */
export function storedSentence(cause: Cause): string {
  switch (cause.code) {
    case 'saleIsMissing':
      return 'Its sale has not arrived.';
    case 'lowersDesktops':
      return `This lowers the desktops from ${cause.before} to ${cause.after} at once. Accept it once that is due.`;
    case 'periodReduces':
      return 'The period is recorded, but has less than another one for the same days. The customer has the most of each, unless you accept this reduction.';
    case 'takesPeriodBack':
      return `This takes back the period from ${cause.from} until ${cause.until}. A file that was already sent works until it ends.`;
    case 'saleCancelled':
      return 'Nothing is left, so the key and all refreshes are refused. A file that a machine already has works until it ends.';
    case 'saleCorrected':
      return 'This correction reaches each machine with its next file. A file that a machine already has works until it ends.';
    case 'seatsLost':
      return cause.loss.before === 'uncounted' ? uncountedLossSentence(cause.loss) : inWords(cause, 'command');
    case 'placesLost':
      return `${cause.count} machines are active, and only ${cause.places} can stay. The newest machines lose their activations, unless you release others first with \`lic office release\`. Their license files remain valid until they expire.`;
    default:
      return inWords(cause, 'command');
  }
}

/** Only seats can be uncounted, so the sentence has no units or tokens. */
function uncountedLossSentence({ feature, version, after, atMs, withOverdraft }: TimelineLoss): string {
  const seats = `${after || 'no'} ${pluralForm(after, 'seat')}`;
  const overdraft = withOverdraft ? ' (overdraft included)' : '';
  const when = atMs <= 0 ? 'now on' : firstDayText(atMs);
  return `"${feature}" ${version} has ${seats} instead of uncounted${overdraft} from ${when}.`;
}

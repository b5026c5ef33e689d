import type { Notice } from '@lic/protocol';
import { noticeCodes } from '@lic/protocol/internal';

const codes = ['FEATURE_ENDING', 'FEATURE_IN_GRACE', 'FEATURE_ENDED', 'FEATURE_GAP', 'LICENSE_SUPERSEDED'] as const;

/** Whether a notice of this server asks for a new license: its code does, and it has no advice of its own. */
export function asksForLicense({ code, advice }: Notice): boolean {
  return codes.some((one) => one === code && noticeCodes[one].advice === advice);
}

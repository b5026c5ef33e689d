import type { Ledger } from '@lic/core';
import { supersededText, wordedText } from '@lic/core/internal/ledger';
import { type Notice, notice } from '@lic/protocol';

/** A notice for each active license that was once superseded. */
export function supersededNotices(ledger: Pick<Ledger, 'superseded'>): readonly Notice[] {
  return ledger
    .superseded()
    .map((one) => notice('LICENSE_SUPERSEDED', wordedText(supersededText(one)), { about: one.id }));
}

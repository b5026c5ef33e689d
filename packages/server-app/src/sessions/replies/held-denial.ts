import type { Denial } from '@lic/core';
import { limitWaitsVersion, serviceLimitsVersion, storedExplanation } from '@lic/core/internal/ledger';

const untilFinal = 'until the upgrade of the servers is final';

/** Says so if a checkout may have been denied only because an earlier ledger version is still active. */
export function heldDenial(denial: Denial, ledgerVersion: number): Denial {
  const { code, message } = denial;
  if (code === 'MAX_REACHED' && ledgerVersion < limitWaitsVersion) {
    // The usual explanation would advise a wait.
    const advice = `Check in a seat, or ask the administrator. A checkout can't wait for a limit ${untilFinal}.`;
    return { ...denial, message: message.replace(storedExplanation(code), advice) };
  }
  if ((code === 'QUEUE_FULL' || code === 'TOO_MANY_GRANTS') && ledgerVersion < serviceLimitsVersion)
    return { ...denial, message: `${message} The limits of the previous release apply ${untilFinal}.` };
  return denial;
}

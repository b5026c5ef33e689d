import type { Denial } from '@lic/core';
import { limitWaitsVersion, storedExplanation, wordedDenial } from '@lic/core/internal/ledger';
import { expect, it } from 'vitest';
import { heldDenial } from './held-denial.ts';

function shown(code: Denial['code'], ledgerVersion: number): string {
  const denial = { code, feature: 'cad', requested: 1, message: `Denied. ${storedExplanation(code)}` };
  return wordedDenial(heldDenial(denial, ledgerVersion)).message;
}

it.each(['MAX_REACHED', 'QUEUE_FULL', 'TOO_MANY_GRANTS'] as const)('%s names the upgrade until it is final', (code) => {
  expect(shown(code, limitWaitsVersion - 1)).toMatch(/^Denied\. .* until the upgrade of the servers is final\.$/);
  expect(shown(code, limitWaitsVersion)).not.toContain('upgrade');
});

it('advises no wait for a limit before that, and leaves other denials as they are', () => {
  expect(shown('MAX_REACHED', limitWaitsVersion - 1)).not.toContain('wait if');
  expect(shown('NO_SEATS', limitWaitsVersion - 1)).toBe(shown('NO_SEATS', limitWaitsVersion));
});

import type { DenialCodeEntry } from '@lic/core';
import { denialCodes } from '@lic/core/internal/ledger';
import { expect, it } from 'vitest';
import { retryableDenials } from './retryable-denials.ts';

it('has exactly the retryable codes of the table of denials', () => {
  const table: Record<string, DenialCodeEntry> = denialCodes;
  expect([...retryableDenials]).toEqual(Object.keys(table).filter((code) => table[code]?.retryable === true));
});

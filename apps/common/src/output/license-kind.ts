import type { License } from '@lic/core';

/** Describes a license without servers: its kind, and where it works. */
export function standaloneText({ hostId, features }: License): string {
  const isTrial = features.some(({ days }) => days !== undefined);
  const kind = isTrial ? 'trial' : features.every(({ count }) => count === 1) ? 'single-seat' : 'stand-alone';
  return `${kind} license that needs no servers, for ${hostId === undefined ? 'any machine' : `the machine ${hostId}`}`;
}

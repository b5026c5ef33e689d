import { writeFile } from 'node:fs/promises';
import type { LicenseFeature } from '@lic/core';
import { dayMs } from '@lic/runtime/internal/durations';
import type { Player } from '../runner/player.ts';
import type { TlsFake } from '../servers/tls-fake.ts';

/** One seat, which may be borrowed for a week. */
export const compare = {
  name: 'compare',
  version: '12.0',
  count: 1,
  borrow: { longestSeconds: 7 * 86_400, countMax: 1 },
} satisfies LicenseFeature;

/** Five seats. */
export const merge = { name: 'merge', version: '12.0', count: 5 } satisfies LicenseFeature;

/** What most fake servers have a license for. */
export const features = [compare, merge];

/** An evaluation license that has expired long ago. */
export const evaluation = [{ ...compare, expiresAt: '2020-12-31' }];

/** The path of a new file with a day's borrow of `compare` on `desk`, signed by a fake server. */
export async function borrowFile(
  player: Player,
  server: TlsFake,
  { markMs = Date.now(), edit = (token) => token, ...fields }: BorrowChanges = {},
): Promise<string> {
  const file = await player.file('compare.borrow');
  const token = await server.token({ sinceMs: Date.now(), untilMs: Date.now() + dayMs, ...fields });
  await writeFile(file, JSON.stringify({ token: edit(token), markMs }));
  return file;
}

interface BorrowChanges {
  readonly markMs?: number;
  /** Changes the token after it was signed. */
  readonly edit?: (token: string) => string;
  readonly [fieldOfToken: string]: unknown;
}

/** For a lease on real servers whose end or heartbeats a scenario waits for. A slow client can still renew it in time. */
export const shortLeaseSeconds = 8;

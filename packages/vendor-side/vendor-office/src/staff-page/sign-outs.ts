import { dayMs } from '@lic/runtime/internal/durations';
import { folders } from '../store/documents.ts';
import type { OfficeStore } from '../store/office-store.ts';

// A copy of a sealed cookie would work until it expires, so the store remembers the sessions that have signed out.

/** Longer than any session, with room for clocks that differ. */
const rememberedMs = dayMs;

/** The id of a session that begins now. It starts with that time. */
export function newSessionId(store: OfficeStore): string {
  return `${store.runtime.now().toFixed(0)}-${store.randomHex(8)}`;
}

export async function hasSignedOut(store: OfficeStore, sessionId: string): Promise<boolean> {
  return (await store.read(documentOf(sessionId))) !== undefined;
}

/** Ends a session in all processes, and forgets the sessions that have expired. */
export async function recordSignOut(store: OfficeStore, sessionId: string): Promise<void> {
  await store.write(documentOf(sessionId), '');
  const oldestMs = store.runtime.now() - rememberedMs;
  for (const id of await store.list(folders.signOuts))
    if (Number.parseInt(id, 10) < oldestMs) await store.write(documentOf(id), undefined);
}

function documentOf(sessionId: string): string {
  return `${folders.signOuts}/${sessionId}`;
}

import { type HostFacts, hostBindingOf } from '@lic/core';

/** This machine's host id for a message, or why it has none. */
export function shownHostId(facts: HostFacts): string {
  try {
    return hostBindingOf(facts);
  } catch {
    return facts.unreadable ?? 'it has no host id';
  }
}

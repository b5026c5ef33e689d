import type { Denial } from '@lic/core';
import type { SessionMessage } from '@lic/protocol/internal';
import type { ClientLink } from '../../edge/clients/client-link.ts';

/** What the leader does with the key that a connection has shown (guarantee Q4 Personal keys). */
export interface KeyRules {
  /** The `credential` in the commands of this connection. */
  credentialOf(link: ClientLink): string | undefined;
  /** Whether the connection's key gets nothing new any more. */
  hasEnded(link: ClientLink): boolean;
  /** Whether the client has to repeat this request on a new connection, on which it may show a newer key. */
  needsNewConnection(link: ClientLink, message: SessionMessage): boolean;
  /** Called once a denial was sent. */
  denied(link: ClientLink, denial: Denial): void;
}

/** A source of newer licenses, which is asked when the active license does not suffice. */
export interface LicenseSource {
  /** Resolves once a newer license is active, if there is one. Resolves soon, and never rejects. */
  beforeDenial(): Promise<void>;
  /** Called instead for a checkout that will be queued. */
  onQueued(): void;
}

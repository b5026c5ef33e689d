import type { Cause, PeerId, TroubleCode } from '@lic/interfaces';
import type { ServerState } from '@lic/protocol';
import type { ControlHint } from '@lic/protocol/internal';
import type { PeerEndpoint } from '../peers/peer-endpoint.ts';

/** This server's current view of its own role and of the leader. */
export interface LeaderView {
  readonly state: ServerState;
  readonly term: number;
  readonly leader: PeerId | null;
  /** Why this server takes no part in consensus; null if it does. */
  readonly trouble: string | null;
  /** The cause of `trouble`, if it is known. */
  readonly troubleCause?: Cause<TroubleCode> | undefined;
  /** Whether the server is stopping, so that its connections are about to be closed. */
  readonly isStopping?: boolean;
}

/** Describes a server for clients. */
export function hintOf(endpoint: PeerEndpoint | undefined): ControlHint | null {
  if (endpoint === undefined) return null;
  return { rank: endpoint.rank, name: endpoint.name, key: endpoint.id, addresses: [...endpoint.addresses] };
}

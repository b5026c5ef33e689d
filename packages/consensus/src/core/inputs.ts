import type { LogEntry, PeerId, SnapshotMeta, Vote } from '@lic/interfaces';
import type { Message, Outgoing } from './messages.ts';
import type { ElectionFloor, MuteReason } from './state.ts';

/** Every input of a core. The time of an input is a separate argument. */
export type RaftInput =
  | { readonly kind: 'message'; readonly from: PeerId; readonly message: Message }
  /** Time passed. Due at {@link RaftCore.wakeAt} at the latest. */
  | { readonly kind: 'tick' }
  /** The store finished write `id`: everything in it is on disk. */
  | { readonly kind: 'stored'; readonly id: number }
  /** The state of the disk. `full` is temporary, and also ends with the next `stored`; `failed` is final. */
  | { readonly kind: 'disk'; readonly state: 'well' | 'full' | 'failed' }
  /** The state machine has applied everything up to `index`. */
  | { readonly kind: 'applied'; readonly index: number }
  /** This server is about to apply a command that may block it for long. */
  | { readonly kind: 'stalling' }
  /** One command has just blocked this server for `forMs`, and blocks the others at about the same time. */
  | { readonly kind: 'stalled'; readonly forMs: number }
  | { readonly kind: 'link'; readonly peer: PeerId; readonly up: boolean }
  /** The link to `peer` is above its high-water mark, or below again. */
  | { readonly kind: 'congestion'; readonly peer: PeerId; readonly on: boolean }
  /** The interval of `peer`'s heartbeats as a leader; undefined if it does not announce one. */
  | { readonly kind: 'peerTiming'; readonly peer: PeerId; readonly heartbeatMs: number | undefined }
  /** The last link to `peer` closed and a re-dial failed (`PeerNetwork.onLost`). */
  | { readonly kind: 'peerLost'; readonly peer: PeerId }
  /** Transfer leadership to `to`. {@link Ready.transferFailed} reports a failure. */
  | { readonly kind: 'transfer'; readonly to: PeerId }
  | { readonly kind: 'electable'; readonly on: boolean }
  /** This server's position by rank among the voters, from 0, and their number. */
  | { readonly kind: 'rank'; readonly position: number; readonly positions: number }
  /** From now on the server only tracks who the leader is. A leader first asks another server to take over. */
  | { readonly kind: 'mute'; readonly reason: MuteReason }
  /** The suspension ends. */
  | { readonly kind: 'unmute' }
  /** Replaces the floors of elections. A leader that lacks a committed entry steps down. */
  | { readonly kind: 'floors'; readonly floors: readonly ElectionFloor[] }
  /**
   * Discards the uncommitted entries from `index` on, which differ from the leader's although their terms are equal.
   */
  | { readonly kind: 'truncate'; readonly index: number }
  /** A snapshot of this server's state machine is on disk. */
  | { readonly kind: 'snapshotSaved'; readonly meta: SnapshotMeta }
  /** Entries through this index are in a snapshot and need not be kept in memory. */
  | { readonly kind: 'compact'; readonly through: number }
  /** A snapshot from the leader is on disk. */
  | { readonly kind: 'snapshotReceived'; readonly meta: SnapshotMeta }
  /** `to` has the snapshot at `index` on its disk. */
  | { readonly kind: 'snapshotSent'; readonly to: PeerId; readonly index: number }
  /** Sending a snapshot to `to` failed. */
  | { readonly kind: 'snapshotFailed'; readonly to: PeerId };

/** The next write for the store. Only one is in flight at a time. */
export interface WriteRequest {
  readonly id: number;
  /** The snapshot to pass to `LogStore.resetTo` before the rest is written, if the log was replaced. */
  readonly reset: SnapshotMeta | null;
  readonly vote: Vote | null;
  readonly entries: readonly LogEntry[];
}

/** The driver's work after the latest inputs, to be done in the order of the fields. Like etcd's `Ready`. */
export interface Ready {
  /**
   * The messages to send now. Acknowledgements and votes are included only once the state that they promise is on disk.
   */
  readonly messages: readonly Outgoing[];
  readonly write: WriteRequest | null;
  /** Restore the state machine from this snapshot, the newest stored one, before applying anything else. */
  readonly restore: SnapshotMeta | null;
  readonly committed: readonly LogEntry[];
  /** The highest confirmed round. Read barriers of this term that wait for it, or for an earlier one, can resolve. */
  readonly readsThrough: number;
  /** Peers that need the newest stored snapshot. */
  readonly snapshotsFor: readonly PeerId[];
  readonly transferFailed: boolean;
}

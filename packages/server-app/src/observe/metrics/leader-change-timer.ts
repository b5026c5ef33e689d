import type { PeerId, PeerLink, PeerNetwork } from '@lic/interfaces';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { ServerMeter } from '../../options/server-meter.ts';

/**
 * Measures how long a leader change takes: from the last consensus message of the old leader until this server serves.
 * So it includes the time that it takes to notice a frozen server. Engines with a shared log send no messages: there it
 * begins when the loss is noticed.
 *
 * @param reason Why this server has become the leader.
 * @returns The network that consensus has to use.
 */
export function timeLeaderChanges(
  { runtime, status, peers }: Pick<ServerContext, 'runtime' | 'status' | 'peers'>,
  meter: ServerMeter,
  reason: () => string,
): PeerNetwork {
  const lastMessageMs = new Map<PeerId, number>();
  /** The server that serves, as far as this one knows. */
  let serving: PeerId | null = null;
  let vacantSinceMs: number | undefined;
  status.onChange(() => {
    const leader = status.consensus?.status().leader ?? null;
    const next = leader === peers.self && !status.isServing ? null : leader;
    if (next === serving) return;
    const nowMs = runtime.monotonic();
    if (serving !== null) vacantSinceMs = lastMessageMs.get(serving) ?? nowMs;
    serving = next;
    if (next === peers.self)
      meter.tookControl(reason(), vacantSinceMs === undefined ? undefined : nowMs - vacantSinceMs);
  });
  const watched = (link: PeerLink): PeerLink => ({
    peer: link.peer,
    bootId: link.bootId,
    send: (frame) => link.send(frame),
    drained: () => link.drained(),
    onClose: (listener) => link.onClose(listener),
    onFrame: (receiver) =>
      link.onFrame((frame) => {
        lastMessageMs.set(link.peer, runtime.monotonic());
        receiver(frame);
      }),
  });
  return {
    self: peers.self,
    peers: () => peers.peers(),
    onLost: (listener) => peers.onLost(listener),
    channel: (name) => {
      const channel = peers.channel(name);
      return { onLink: (listener) => channel.onLink((link) => listener(watched(link))) };
    },
  };
}

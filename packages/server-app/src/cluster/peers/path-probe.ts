import type { Connection, PeerId } from '@lic/interfaces';
import { runHandshake } from './handshake.ts';
import type { LinkContext } from './link-context.ts';
import { peerLimits } from './peer-frames.ts';
import { type LinkOwner, PhysicalLink } from './physical-link.ts';

/** What a new connection has shown about the path to a peer. */
export interface PathReading {
  readonly roundTripMs?: number;
  /** `unknown`: the connection ended before the answer was overdue. */
  readonly largeMessage: 'arrived' | 'lost' | 'unknown';
}

/** How long the answer to each of the two messages may take, besides a round trip, ms. */
const answerMsMax = 1_500;

/** Nothing depends on a probe's connection, so its events need no handling. */
const noOwner: LinkOwner = {
  onNotice: () => {},
  onInstance: () => {},
  onBroken: () => {},
  onSilent: () => {},
  onEnd: () => {},
};

/**
 * Does on a new connection what a restarted server would do: it proves both keys, and exchanges a small and a large
 * message. Then it closes the connection. It sends neither `ready` nor `up`, so the connection never becomes the link,
 * on which a lost message would stall consensus.
 *
 * Rejects as `runHandshake` does. Resolves to undefined if the peer does not answer the small message.
 */
export async function probePath(
  { runtime, scheme, self }: LinkContext,
  peer: PeerId,
  connection: Connection,
): Promise<PathReading | undefined> {
  const proven = await runHandshake({ runtime, scheme, self, connection, dialled: peer, isProbe: true });
  const link = new PhysicalLink(proven, runtime, noOwner);
  link.open();
  try {
    const smallSentMs = runtime.monotonic();
    if (!(await link.answers(answerMsMax))) return undefined;
    const largeSentMs = runtime.monotonic();
    const roundTripMs = largeSentMs - smallSentMs;
    // Random bytes stay large in a tunnel that compresses.
    link.sendProbe(runtime.random(peerLimits.probeBytes));
    // Frames keep their order, so the pong proves that the large message and its echo have arrived.
    if (await link.answers(answerMsMax)) return { roundTripMs, largeMessage: 'arrived' };
    const isOverdue = runtime.monotonic() - largeSentMs >= answerMsMax;
    return { roundTripMs, largeMessage: isOverdue ? 'lost' : 'unknown' };
  } finally {
    link.close();
  }
}

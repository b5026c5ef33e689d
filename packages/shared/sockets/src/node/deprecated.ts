/** Names that 0.1.0 exported. `node.ts` names the replacement of each. */
import { limits } from '@lic/overload';
import { type HandshakeQueueOptions, queueHandshakes } from './overload/handshake-queue.ts';

const { handshakes } = limits;

export const lineUpHandshakes = queueHandshakes;

export type HandshakeLineOptions = HandshakeQueueOptions;

export const handshakeLimits = {
  perTurnMax: handshakes.perIterationMax,
  underWayMax: handshakes.inFlightMax,
  countedMsMax: handshakes.countedMsMax,
  peersUnderWayMax: handshakes.peersInFlightMax,
  freshMsMax: handshakes.freshMsMax,
  givingUpMsMax: handshakes.givingUpMsMax,
  standbyCrowdMin: limits.storm.clientsMin,
  helloBytesMax: handshakes.helloBytesMax,
} as const;

export const keptForOthersMax = limits.connections.reservedMax;

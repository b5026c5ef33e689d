import type { Processes } from '@lic/interfaces';
import type { ClientMessage } from '@lic/protocol';
import { protocolLimits, type ServerMessage } from '@lic/protocol/internal';

/** Answers the leader's question about earlier processes of this machine (docs/reference/protocol.md, After a crash). */
export function answerProcessCheck(
  { number, ids }: Extract<ServerMessage, { t: 'checkProcesses' }>,
  processes: Processes,
): ClientMessage {
  const ended = ids.slice(0, protocolLimits.processesMax).filter((id) => processes.hasEnded(id));
  return { t: 'processesEnded', number, ids: ended };
}

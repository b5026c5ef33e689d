import type { Connection } from '@lic/interfaces';
import type { WelcomeMessage } from '@lic/protocol';
import { encodeClientMessage, type UnsignedMessage, withProof } from '@lic/protocol/internal';

/** Sends a message. For a message with a `token` it returns a promise, which resolves once that is signed and sent. */
export type Send = (message: UnsignedMessage) => Promise<void> | undefined;

/**
 * Sends messages on a connection whose handshake is complete. Admin requests are signed with the secret in `token`,
 * which is never sent (docs/reference/administration-requests.md, Administrators).
 */
export function sendSigned(connection: Connection, { challenge, server }: WelcomeMessage): Send {
  let last: Promise<void> = Promise.resolve();
  const send = (message: UnsignedMessage): undefined => {
    connection.send(encodeClientMessage(message));
  };
  return (message) => {
    if ((message.t !== 'admin' && message.t !== 'status') || message.token === undefined) return send(message);
    const { token, ...unsigned } = message;
    const signed = withProof(unsigned, token, { server: server.key, challenge });
    // A server accepts only increasing ids, so signed requests are sent in order.
    const sent = Promise.all([signed, last]).then(([one]) => send(one));
    last = sent.catch(() => {});
    return sent;
  };
}

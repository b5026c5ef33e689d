import type { Connection } from '@lic/interfaces';
import type { ClientMessage, WelcomeMessage } from '@lic/protocol';
import { encodeClientMessage, withProof } from '@lic/protocol/internal';
import { ClientError } from '../errors/errors.ts';

/** A connection whose handshake is complete. */
export interface VerifiedConnection {
  readonly connection: Connection;
  readonly welcome: WelcomeMessage;
  /** Whether a license that the vendor has signed names the server. */
  readonly isLicensed: boolean;
  /** Whether the hello has proved an access to hosted seats. */
  readonly isHosted: boolean;
}

/**
 * Sends a message. For an admin request it may return a promise, which rejects if the server must not get the secret.
 */
export type Send = (message: ClientMessage) => Promise<void> | undefined;

/**
 * Sends messages on one connection. Admin requests are signed with the secret in `token`, which is not sent
 * (docs/reference/administration-requests.md, Administrators). A server of version 0.0.0 needs the secret itself, and
 * gets it only if a license names that server and the seats are not hosted. Otherwise the send rejects with
 * `SERVER_NOT_TRUSTED`.
 */
export function sendSigned({ connection, welcome, isLicensed, isHosted }: VerifiedConnection): Send {
  const { challenge, server } = welcome;
  let last: Promise<void> = Promise.resolve();
  const send = (message: ClientMessage): undefined => {
    connection.send(encodeClientMessage(message));
  };
  return (message) => {
    if ((message.t !== 'admin' && message.t !== 'status') || message.token === undefined) return send(message);
    if (challenge === undefined) {
      // No hosted server has version 0.0.0, but a thief of the hosting secret could sign a welcome that claims it.
      if (isHosted) return Promise.reject(notHosted(server));
      return isLicensed ? send(message) : Promise.reject(notLicensed(server));
    }
    const { token, ...unsigned } = message;
    const signed = withProof(unsigned, token, { server: server.key, challenge });
    // A server accepts only increasing ids, so signed requests are sent in order.
    const sent = Promise.all([signed, last]).then(([one]) => send(one));
    last = sent.catch(() => {});
    return sent;
  };
}

function notHosted({ name, key }: WelcomeMessage['server']): ClientError {
  return new ClientError(
    'SERVER_NOT_TRUSTED',
    `The server "${name}" requested the raw admin token, which hosted servers never need. The token was not sent.`,
    { server: name, key },
  );
}

function notLicensed({ name, key }: WelcomeMessage['server']): ClientError {
  return new ClientError(
    'SERVER_NOT_TRUSTED',
    `The server "${name}" (version 0.0.0) requires the raw admin token. Pass the vendor's public key to verify the server.`,
    { server: name, key },
  );
}

import { canonicalize, ed25519Scheme } from '@lic/core';
import { adminKeyOf, encodeBase64url } from '@lic/core/internal';
import type { AdminMessage, ClientMessage, StatusMessage } from './client-messages.ts';

/** Prefix of the signed text, so that a signature for anything else is not valid for a request. */
export const adminContext = 'lic-admin-1';

/** A message as a client composes it. `token` is the secret to sign it with, which is no part of the protocol. */
export type UnsignedMessage =
  | Exclude<ClientMessage, AdminMessage | StatusMessage>
  | ((AdminMessage | StatusMessage) & { readonly token?: string | undefined });

/** The values that a request is bound to besides its content: both are in the server's welcome. */
export interface ProofScope {
  /** The identity key of the asked server. */
  readonly server: string;
  /** The random value that the server has generated for this connection. */
  readonly challenge: string;
}

/**
 * The text that an administrator signs: {@link adminContext}, the server's key and its challenge, each ended by a line
 * feed, and the canonical form (RFC 8785) of the message without `proof`. The message has its `id`, which a server
 * accepts once on a connection.
 */
export function adminText(message: object, { server, challenge }: ProofScope): string {
  const fields: Record<string, unknown> = { ...message };
  delete fields.proof;
  return `${adminContext}\n${server}\n${challenge}\n${canonicalize(fields)}`;
}

/** Adds the proof that the sender knows the secret. The secret itself is not sent. */
export async function withProof<Message extends AdminMessage | StatusMessage>(
  message: Message,
  secret: string,
  scope: ProofScope,
): Promise<Message> {
  const { publicKey: key, privateKeyPem } = await adminKeyOf(secret);
  const signature = await ed25519Scheme.sign(privateKeyPem, new TextEncoder().encode(adminText(message, scope)));
  return { ...message, proof: { key, signature: encodeBase64url(signature) } };
}

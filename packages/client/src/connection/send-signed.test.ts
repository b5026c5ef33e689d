import type { Connection } from '@lic/interfaces';
import type { WelcomeMessage } from '@lic/protocol';
import type { UnsignedMessage } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { sendSigned } from './send-signed.ts';

const secret = 'correct horse battery staple';
const drain = (id: number): UnsignedMessage => ({ t: 'admin', id, token: secret, request: { verb: 'drain' } });

it('signs the requests of an administrator, keeps their order, and does not send the secret', async () => {
  const sent: string[] = [];
  const connection = { send: (text: string) => void sent.push(text) } as unknown as Connection;
  const send = sendSigned(connection, { server: { key: 'ed25519:server' }, challenge: 'random' } as WelcomeMessage);
  await Promise.all([send(drain(1)), send({ t: 'status', id: 2, token: secret }), send(drain(3))]);
  expect(sent.join('')).not.toContain(secret);
  expect(sent.map((text) => JSON.parse(text) as object)).toMatchObject([
    { id: 1, proof: { key: expect.stringMatching(/^ed25519:/) as string } },
    { id: 2, proof: {} },
    { id: 3, proof: {} },
  ]);
});

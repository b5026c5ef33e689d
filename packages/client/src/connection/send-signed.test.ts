import type { Connection } from '@lic/interfaces';
import type { AdminMessage, WelcomeMessage } from '@lic/protocol';
import { expect, it } from 'vitest';
import { sendSigned } from './send-signed.ts';

const secret = 'correct horse battery staple';
const drain = (id: number): AdminMessage => ({ t: 'admin', id, token: secret, request: { verb: 'drain' } });

/** Sends on a connection with such a server, and keeps what was sent. */
function connected({ challenge, isLicensed }: { readonly challenge?: string; readonly isLicensed: boolean }) {
  const sent: string[] = [];
  const connection = { send: (text: string) => void sent.push(text) } as unknown as Connection;
  const server = { key: 'ed25519:server', name: 'primary', rank: 1 };
  const welcome = { server, ...(challenge === undefined ? {} : { challenge }) } as WelcomeMessage;
  return { sent, send: sendSigned({ connection, welcome, isLicensed, isHosted: false }) };
}

it('signs the requests of an administrator, keeps their order, and does not send the secret', async () => {
  const { sent, send } = connected({ challenge: 'random', isLicensed: false });
  await Promise.all([send(drain(1)), send({ t: 'status', id: 2, token: secret }), send(drain(3))]);
  expect(sent.join('')).not.toContain(secret);
  expect(sent.map((text) => JSON.parse(text) as object)).toMatchObject([
    { id: 1, proof: { key: expect.stringMatching(/^ed25519:/) as string } },
    { id: 2, proof: {} },
    { id: 3, proof: {} },
  ]);
});

it('sends the plain secret only to a server of version 0.0.0 that a license names', async () => {
  const licensed = connected({ isLicensed: true });
  await licensed.send(drain(1));
  expect(licensed.sent.map((text) => JSON.parse(text) as object)).toEqual([drain(1)]);

  const stranger = connected({ isLicensed: false });
  await expect(stranger.send(drain(1))).rejects.toMatchObject({ code: 'SERVER_NOT_TRUSTED' });
  await stranger.send({ t: 'status', id: 2 });
  expect(stranger.sent).toEqual(['{"t":"status","id":2}']);
});

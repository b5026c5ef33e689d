import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { askForSale } from '@lic/setup/src/by-key/obtain-license.ts';
import { callVendor } from '@lic/setup/src/by-key/vendor-calls.ts';
import { openStaffApi } from '@lic/vendor-commands/src/office/staff-api.ts';
import { expect, it, onTestFinished, vi } from 'vitest';

/** Starts a service with these answers by path, and resolves to its URL. An answer with `error` is a refusal. */
async function serviceWith(answers: Readonly<Record<string, object>>): Promise<string> {
  const service = createServer((request, response) => {
    request.resume();
    const answer = answers[request.url ?? ''] ?? refusal('NOT_FOUND');
    response.writeHead('error' in answer ? 400 : 200, { connection: 'close' }).end(JSON.stringify(answer));
  });
  await once(service.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void service.close());
  return `http://127.0.0.1:${(service.address() as AddressInfo).port}`;
}

const refusal = (code: string, message = 'No.'): object => ({ error: { code, message } });
const sale = { vendor: 'acme', nowMs: 0, isIssued: false, servers: [] };
const hostedSale = { ...sale, identities: [], customer: 'ex', label: 'label' };
const forHostedSeats = { '/v1/servers/sale': refusal('LICENSE_KEY_WRONG_KIND') };
const saleAt = (url: string) => askForSale({ url, key: 'key', first: 'config.yaml', site: [] });

it.each([
  ['does not name the identities of a sale', { '/v1/servers/sale': sale }],
  ['has no moves', forHostedSeats],
  ['does not check the ledger version of a move', { ...forHostedSeats, '/v1/move/sale': hostedSale }],
])('sets up no server with a service that %s', async (_, answers) => {
  const url = await serviceWith(answers);
  await expect(saleAt(url)).rejects.toMatchObject({ code: 'OFFICE_TOO_OLD', details: { url } });
});

it('accepts a signed move, for which no service offers to check the ledger version', async () => {
  const url = await serviceWith({ ...forHostedSeats, '/v1/move/sale': { ...hostedSale, isIssued: true } });
  expect(await saleAt(url)).toMatchObject({ isHosted: true });
});

it('does not take another program for an older service', async () => {
  const url = await serviceWith({ '/v1/servers/sale': { ok: true } });
  await expect(saleAt(url)).rejects.toMatchObject({ code: 'ACTIVATION_UNAVAILABLE' });
});

it.each([
  ['unknown key "inForce"', 'OFFICE_TOO_OLD'],
  ['joining: expected a public key', 'REQUEST_INVALID'],
])('reports the refusal of a pull with %s as %s', async (message, code) => {
  const url = await serviceWith({ '/v1/servers/pull': refusal('REQUEST_INVALID', message) });
  const body = { vendor: 'acme', customer: 'ex', atMs: 0, inForce: [], identity: 'key', proof: 'proof' };
  await expect(callVendor({ url }, 'pull', body)).rejects.toMatchObject({ code });
});

it('does not go on with an order whose plan names no products', async () => {
  vi.stubEnv('LIC_OFFICE_TOKEN', 'token');
  onTestFinished(() => void vi.unstubAllEnvs());
  await using api = await openStaffApi({ office: await serviceWith({ '/v1/staff/plan': { plan: { warnings: [] } } }) });
  await expect(api.call('plan', { customer: 'ex' })).rejects.toMatchObject({ code: 'OFFICE_TOO_OLD' });
});

import { expect, it, vi } from 'vitest';
import { signerOf } from '../issuing/sign-file.ts';
import { httpOffice, workingSigner } from '../testing/http-office.ts';
import { keyPairOf } from '../testing/sample-office.ts';
import { send } from '../testing/staff-office.ts';

const never = (): Promise<never> => new Promise(() => {});

it('a dead signer fails the check unless another one signs, and only the vendor learns why', async () => {
  await using served = await httpOffice();
  const sign = vi.fn<typeof workingSigner.sign>().mockRejectedValue(new Error('/usr/bin/hsm has failed'));
  const service = await served.start({ signers: [{ ...workingSigner, sign }] });
  const { status, body } = await served.ask('/health');
  expect([status, body.error.code, body.problems]).toEqual([503, 'ACTIVATION_UNAVAILABLE', ['signer']]);
  expect(JSON.stringify(body)).not.toContain('hsm');
  expect(await service.problems()).toMatchObject([{ kind: 'signer', message: '/usr/bin/hsm has failed' }]);

  const second = await signerOf((await keyPairOf('second')).privateKeyPem);
  await served.start({ signers: [{ ...workingSigner, sign }, second] });
  expect(await served.health()).toBe('200 signer');
  sign.mockImplementation(workingSigner.sign);
  await served.health();
  expect(await served.ask('/health')).toEqual({ status: 200, body: { ok: true } });
});

it.for([
  ['signer', '503 signer'],
  ['journal', '503 store'],
  ['write', '200 unwritable'],
] as const)('answers while the %s hangs, and recovers although that call never ends', async ([part, expected]) => {
  await using served = await httpOffice();
  const signer = { ...workingSigner };
  await served.start({ signers: [signer] });
  // Virtual time would overtake the disk and the signer, so the parts that work answer immediately.
  const spies = {
    signer: vi.spyOn(signer, 'sign').mockResolvedValue(new Uint8Array()),
    journal: vi.spyOn(served.office.store, 'journal').mockResolvedValue({ customers: new Map(), editions: new Map() }),
    write: vi.spyOn(served.office.store, 'write').mockResolvedValue(),
  };
  const spy = spies[part].mockImplementation(never);
  const checkWithin3s = async (): Promise<string> => {
    spies.journal.mockClear();
    const answer = served.ask('/health');
    await expect.poll(() => spies.journal.mock.calls.length).toBeGreaterThan(0);
    await served.world.run({ forMs: 3_000 });
    const { status, body } = await answer;
    return [status, ...(body.problems ?? [])].join(' ');
  };
  await checkWithin3s();
  await served.world.run({ forMs: 20_000 });
  expect(await checkWithin3s()).toBe(expected);
  spy.mockRestore();
  expect(await served.health()).toBe('200');
});

it('an unreachable store fails the check, and the metrics say so', async () => {
  await using served = await httpOffice();
  await served.start();
  for (const method of ['read', 'list', 'journal'] as const)
    vi.spyOn(served.office.store, method).mockRejectedValue(new Error('connect ECONNREFUSED'));
  expect(await served.health()).toBe('503 store');
  expect((await served.ask('/metrics')).body).toContain('lic_office_problems{kind="store"} 1');
});

it('hides the metrics from a page that has pointed its host name at loopback', async () => {
  await using served = await httpOffice();
  await served.start();
  const statusAt = async (host: string) => (await served.ask('/metrics', undefined, { host }, '127.0.0.1')).status;
  expect([await statusAt('rebound.example:8080'), await statusAt('localhost:8080')]).toEqual([403, 200]);
});

it.each([
  [undefined, 403],
  [new Set(['192.0.2.1']), 403],
  [new Set(['127.0.0.1']), 200],
])('shows loopback the metrics on the public port only if the readers %o list it', async (metricsReaders, status) => {
  await using served = await httpOffice();
  const { handle } = await served.start({ metricsReaders });
  // This is what nginx sends with a plain proxy_pass.
  const answer = await send(handle, { method: 'GET', target: '/metrics', headers: { host: '127.0.0.1:8080' } });
  expect([answer.status, answer.text.includes('--metrics-listen')]).toEqual([status, status === 403]);
});

it('a flood of checks causes one signature and one write', async () => {
  await using served = await httpOffice();
  const sign = vi.fn(workingSigner.sign);
  await served.start({ signers: [{ ...workingSigner, sign }] });
  const write = vi.spyOn(served.office.store, 'write');
  for (let round = 0; round < 5; round++) await Promise.all(Array.from({ length: 10 }, () => served.ask('/health')));
  expect([sign.mock.calls.length, write.mock.calls.length]).toEqual([1, 1]);
});

it('logs activations and refusals without keys or tokens, and a flood hides no other refusal', async () => {
  await using served = await httpOffice();
  const key = await served.sell('acme', { machines: 1 });
  await served.start();
  const { token, licenseId } = (await served.activate(key)).body;
  await Promise.all(Array.from({ length: 300 }, () => served.ask(`/${key}`)));
  await served.activate(key, 'second');
  await served.refresh(`${token}x`);
  expect(served.log.filter(({ code }) => code !== 'NOT_FOUND')).toMatchObject([
    { message: 'a machine was activated', customer: 'acme', name: 'pc', licenseId },
    { message: 'a request was rejected', code: 'NO_PLACES', customer: 'acme', path: '/v1/activate' },
    { message: 'a request was rejected', code: 'LICENSE_KEY_UNKNOWN', path: '/v1/refresh' },
  ]);
  expect(served.log).toHaveLength(203);
  await served.world.run({ forMs: 1_000 });
  await served.ask('/missing');
  expect(served.log.at(-1)).toMatchObject({ code: 'NOT_FOUND', dropped: 100 });
  for (const secret of [key, token.slice(0, 40)]) expect(JSON.stringify(served.log)).not.toContain(secret);
});

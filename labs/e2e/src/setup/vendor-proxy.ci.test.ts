// The service has a name that only this test's proxy knows, so a request that succeeds has gone through the proxy.
import { readFile, stat, writeFile } from 'node:fs/promises';
import { createServer, request } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { connect } from 'node:net';
import { makeCertificate } from '@lic/common/src/keys/certificate.ts';
import { freeBasePort } from '@lic/support/free-ports';
import { LicProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { listening } from '../desktop/key-service.ts';
import { Vendor } from './vendor.ts';

const url = 'https://keys.invalid';
const refused = { code: 1, stderr: expect.stringMatching(/^(?!.*(?:secret|directly)).*status 407/s) };
let vendor: Vendor;
let site: TemporaryDirectory;

beforeEach(async () => {
  for (const name of ['https_proxy', 'HTTPS_PROXY', 'no_proxy', 'NO_PROXY', 'LIC_PROXY']) vi.stubEnv(name, undefined);
  [vendor, site] = await Promise.all([Vendor.make('acme'), TemporaryDirectory.make()]);
  await vendor.serve();
});
afterEach(async () => {
  vi.unstubAllEnvs();
  for (const part of [vendor, site]) await part[Symbol.asyncDispose]();
});

/** Starts a proxy that leads to the service, and returns its URL with the right and with a wrong password. */
async function startProxy(): Promise<{ good: string; bad: string }> {
  const certificate = await makeCertificate(['keys.invalid'], Date.now());
  await writeFile(site.at('ca.pem'), certificate.cert);
  vi.stubEnv('NODE_EXTRA_CA_CERTS', site.at('ca.pem'));
  const front = await listening(
    createHttpsServer(certificate, (near, answer) => {
      const options = { method: near.method, headers: near.headers, agent: false };
      near.pipe(
        request(`${vendor.url}${near.url}`, options, (far) => far.pipe(answer.writeHead(far.statusCode ?? 502))),
      );
    }),
  );
  const port = await listening(
    createServer().on('connect', ({ headers }, near) => {
      near.on('error', () => {});
      if (headers['proxy-authorization'] !== `Basic ${btoa('ann:secret')}`)
        return void near.end('HTTP/1.1 407 No\r\n\r\n');
      near.write('HTTP/1.1 200 OK\r\n\r\n');
      near.pipe(connect(front, '127.0.0.1').on('error', () => near.destroy())).pipe(near);
    }),
  );
  return { good: `http://ann:secret@127.0.0.1:${port}`, bad: `http://ann:no-secret@127.0.0.1:${port}` };
}

it('lic setup saves the proxy that it has used, and pulls use it without the variable', async () => {
  const { good, bad } = await startProxy();
  const [key, dir] = [await vendor.sell('example'), ['--dir', site.at('one')]];
  const setup = ['setup', url, key, ...dir, '--as', `127.0.0.1:${await freeBasePort()}`];
  const saved = async () => JSON.parse(await readFile(site.at('one/setup.json'), 'utf8')).proxy;
  vi.stubEnv('HTTPS_PROXY', good);
  await using server = new LicProcess(...setup);
  vi.stubEnv('HTTPS_PROXY', undefined);
  await server.line('Ctrl-C stops it');
  expect(server.lines.join()).not.toContain('ann:');
  expect((await stat(site.at('one/setup.json'))).mode & 0o777).toBe(0o600);
  expect([(await runLic(setup)).code, await saved()]).toEqual([0, good]);

  const pull = ['license', 'pull', ...dir];
  expect(await runLic(pull)).toMatchObject({ code: 0 });
  expect(await runLic(pull, { LIC_PROXY: bad, HTTPS_PROXY: good })).toMatchObject(refused);
  expect(await runLic([...pull, '--proxy', good], { LIC_PROXY: bad })).toMatchObject({ code: 0 });
  expect([(await runLic(setup, { LIC_PROXY: bad })).code, await saved()]).toEqual([0, bad]);
  // A proxy that was named stays ahead of the variable.
  expect(await runLic(pull, { LIC_PROXY: good })).toMatchObject(refused);
  expect([(await runLic([...setup, '--proxy', ''], { HTTPS_PROXY: good })).code, await saved()]).toEqual([
    0,
    undefined,
  ]);
  expect(await runLic(pull, { HTTPS_PROXY: good })).toMatchObject({ code: 0 });
});

it('lic activate and a remote office take HTTPS_PROXY, unless they are given a proxy', async () => {
  const { good, bad } = await startProxy();
  const key = await vendor.sell('solo', '--machines', '1');
  const home = { HOME: site.path, XDG_CONFIG_HOME: site.path, XDG_DATA_HOME: site.path, XDG_STATE_HOME: site.path };
  const activate = (variables: object) => runLic(['activate', url, key, '--user'], { ...home, ...variables });
  expect(await activate({ HTTPS_PROXY: good })).toMatchObject({ code: 0, stderr: '' });
  expect(await activate({ LIC_PROXY: good, https_proxy: bad })).toMatchObject({ code: 0, stderr: '' });
  expect(await activate({ LIC_PROXY: good })).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('HTTPS_PROXY'),
  });
  expect(await activate({ LIC_PROXY: bad, HTTPS_PROXY: good })).toMatchObject(refused);

  const list = (variables: object) => runLic(['customers', '--office', url], { LIC_OFFICE_TOKEN: 't', ...variables });
  // The customers' port answers, and has no calls of the staff.
  expect((await list({ HTTPS_PROXY: good })).stderr).toContain('does not support the API call');
  expect((await list({ LIC_PROXY: bad, HTTPS_PROXY: good })).stderr).toEqual(refused.stderr);
});

import { readdir, writeFile } from 'node:fs/promises';
import { startScriptedProvider } from '@lic/oidc/internal/testing';
import { askHttp } from '@lic/support/http-client';
import { LicProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, expect, it, vi } from 'vitest';
import { serve } from './serve.ts';
import { readStaffSignIn } from './staff-sign-in.ts';

afterEach(() => void vi.unstubAllEnvs());

const cookieIn = ({ headers }: Awaited<ReturnType<typeof askHttp>>) => ({
  cookie: headers['set-cookie']?.[0]?.split(';')[0] ?? '',
});

it('serves a demo with what it prints, ignores the real office, and leaves nothing behind', async () => {
  await using temporary = await TemporaryDirectory.make();
  vi.stubEnv('TMPDIR', temporary.path);
  vi.stubEnv('LIC_OFFICE', temporary.at('real'));
  vi.stubEnv('LIC_OFFICE_SECRET', temporary.at('real.secret'));
  await using demo = new LicProcess('office', 'serve', '--demo');
  const printed = async (text: string): Promise<string> => (await demo.line(text)).replace(/.* /, '');
  const [url, staffUrl] = [await printed('Serving'), await printed('staff URL is')];
  expect([url, staffUrl].map((one) => new URL(one).hostname)).toEqual(['127.0.0.1', '127.0.0.1']);
  const form = { 'content-type': 'application/x-www-form-urlencoded', 'sec-fetch-site': 'same-origin' };
  const signIn = (token: string, headers = {}) =>
    askHttp(`${staffUrl}/sign-in`, { body: `token=${token}`, headers: { ...form, ...headers } });
  const wrong = await Promise.all(Array.from({ length: 40 }, () => signIn('wrong')));
  expect(new Set(wrong.map(({ status }) => status))).toEqual(new Set([401, 429]));
  const withoutTls = { 'x-forwarded-for': '192.0.2.1', 'x-forwarded-proto': 'http' };
  expect((await signIn(await printed('lic-staff-admin-'), withoutTls)).status).toBe(403);
  for (const role of ['viewer', 'support', 'sales', 'admin']) {
    const entered = await signIn(await printed(`lic-staff-${role}-`));
    expect((await askHttp(staffUrl, { headers: cookieIn(entered) })).body).toContain('Sign out');
  }
  expect((await askHttp(url, { body: `key=${await printed('license key is')}`, headers: form })).status).toBe(200);
  const order = await askHttp(`${url}/v1/orders`, { token: await printed("shop's token"), body: {} });
  expect(order.body.error.code).toBe('REQUEST_INVALID');
  expect(await readdir(temporary.path)).toEqual([expect.stringMatching(/^lic-office-demo-/)]);
  expect(await demo.stop('SIGINT')).toBe(0);
  expect(await readdir(temporary.path)).toEqual([]);
});

it('signs people in to the page through OpenID Connect', async () => {
  await using files = await TemporaryDirectory.make();
  using provider = await startScriptedProvider();
  await writeFile(files.at('secret'), 'hush\n');
  await using demo = new LicProcess(
    ...['office', 'serve', '--demo', '--json', '--staff-url', 'https://office.example/staff'],
    ...['--sign-in-issuer', provider.issuer, '--sign-in-client-id', 'lic', '--sign-in-role', 'sales=cn=sellers'],
    ...['--sign-in-client-secret-file', files.at('secret')],
  );
  const { staffUrl } = JSON.parse(await demo.line('"ready"'));
  const signIn = async (groups: string[]) => {
    const started = await askHttp(`${staffUrl}/sign-in/start`);
    const asked = new URL(started.headers.location ?? '').searchParams;
    provider.script.claims = { nonce: asked.get('nonce'), preferred_username: 'ann', groups };
    return askHttp(`${staffUrl}/sign-in/done?code=1&state=${asked.get('state')}`, { headers: cookieIn(started) });
  };
  expect((await askHttp(staffUrl)).body).toContain('sign-in/start');
  const refused = await signIn(['guests']);
  expect(refused).toMatchObject({ status: 403, body: expect.stringContaining('has no role in this office') });
  expect(cookieIn(refused)).toEqual({ cookie: '' });
  const entered = await signIn(['cn=sellers']);
  expect(entered).toMatchObject({ status: 303, headers: { location: '../' } });
  const page = await askHttp(staffUrl, { headers: cookieIn(entered) });
  expect(page.body).toContain(`ann (${new URL(provider.issuer).host})`);
  expect(page.headers['content-security-policy']).toContain("frame-ancestors 'none'");
  expect(provider.tokenRequests[1]).toMatchObject({
    client_secret: 'hush',
    redirect_uri: 'https://office.example/staff/sign-in/done',
  });
  await demo.stop('SIGTERM');
});

it('names the option that is wrong or missing', async () => {
  const flags = {
    staffListen: '127.0.0.1:0',
    staffUrl: 'https://office.example',
    signInIssuer: 'https://login.example',
    signInClientId: 'lic',
    signInRole: ['admin=owners'],
  };
  const mistakes = [
    [{ signInClientId: '' }, 'requires --sign-in-issuer, --sign-in-client-id'],
    [{ staffUrl: 'http://office.example' }, '--staff-url must be an https URL'],
    [{ signInIssuer: 'http://login.example' }, '--sign-in-issuer: expected an https URL'],
    [{ signInRole: ['constructor=owners'] }, '--sign-in-role must be ROLE=VALUE'],
    [{ signInClientSecretFile: import.meta.dirname }, '--sign-in-client-secret-file: got'],
  ] as const;
  for (const [mistake, text] of mistakes) await expect(readStaffSignIn({ ...flags, ...mistake })).rejects.toThrow(text);
  await expect(serve({ office: '.', listen: '127.0.0.1:0' })).rejects.toThrow('-k');
  await expect(serve({ office: '.', listen: 'office.invalid:0', demo: true })).rejects.toThrow('only on loopback');
});

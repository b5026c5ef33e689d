import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse as parseYaml } from 'yaml';
import { parseServerConfig } from './server-config.ts';

const server = { license: 'l', vendorKey: 'v', identity: 'i', data: 'd', listen: ['tcp://127.0.0.1:0'] };
const signIn = { issuer: 'https://login.test/realms/acme', clientId: 'lic', roles: { helpdesk: ['desk'] } };
const parse = (changes: object) =>
  parseServerConfig(JSON.stringify({ ...server, signIn: { ...signIn, ...changes } }), '/etc/lic/lic.yaml').signIn;

it('needs only the issuer, the client and a role', () => {
  expect(parse({ ca: 'ca.pem' })).toMatchObject({ ca: '/etc/lic/ca.pem', rolesClaim: 'groups', lifetime: 36_000_000 });
});

it("takes the guide's examples", () => {
  const page = readFileSync(new URL('../../../../docs/run/seats/sign-in.md', import.meta.url), 'utf8');
  const examples = [...page.matchAll(/```yaml\n(.*?)```/gs)].map(([, text = '']) => parseYaml(text).signIn);
  expect(examples.map(parse)).toMatchObject(examples);
  expect(examples).toHaveLength(4);
});

it.each([
  ['issuer', 'http://login.test'],
  ['issuer', 'https://login.test/.well-known/openid-configuration'],
  ['roles', {}],
  ['roles', { helpdsk: ['desk'] }],
  ['scopes', ['profile groups']],
  ['lifetime', '8d'],
  ['loginRedirect', 'http://0.0.0.0:7400/callback'],
])('refuses %s: %j', (key, value) => {
  expect(() => parse({ [key]: value })).toThrow(`signIn.${key}`);
});

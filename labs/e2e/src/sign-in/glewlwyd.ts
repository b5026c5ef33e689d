import { generateKeyPairSync } from 'node:crypto';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { gunzipSync } from 'node:zlib';
import { execFileSync, spawnSync } from '@lic/support/children';
import { asDaemon } from '@lic/support/daemon';
import { freeBasePort } from '@lic/support/free-ports';
import { askHttp } from '@lic/support/http-client';
import { RunningProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import type { Page } from 'playwright-core';
import { groupsOf, type Person, roles } from './test-provider.ts';

const isMissing = ['glewlwyd', 'sqlite3'].some((program) => spawnSync('which', [program]).status !== 0);
/** Part of the names of tests that need glewlwyd; they are skipped where it is missing. */
export const needsGlewlwyd = isMissing ? ' (needs glewlwyd and sqlite3)' : '';

const share = '/usr/share/glewlwyd';
const clientSecret = 'the secret of the client';
const password = 'a password';

/** Debian's glewlwyd on loopback, with lic as a confidential client. It shares no code with lic's libraries. */
export async function startGlewlwyd(redirectUris: readonly string[], people: readonly Person[]) {
  const directory = await TemporaryDirectory.make();
  const origin = `http://127.0.0.1:${await freeBasePort()}`;
  await writeFiles(directory, origin);
  const running = new RunningProcess(...asDaemon(['glewlwyd', '-c', directory.at('glewlwyd.conf')]));
  const stop = async (): Promise<void> => {
    await running[Symbol.asyncDispose]();
    await directory[Symbol.asyncDispose]();
  };
  await register(origin, redirectUris, people).catch(async (cause: unknown) => {
    await stop();
    throw new Error(`glewlwyd did not start:\n${running.lines.join('\n')}`, { cause });
  });
  return {
    origin,
    /** The value of the configuration key `signIn`. */
    settings: {
      issuer: `${origin}/api/oidc`,
      clientId: 'lic',
      clientSecretFile: directory.at('secret'),
      scopes: [],
      roles,
    },
    /** Fills in the login page. */
    async signIn(page: Page, person: Person): Promise<void> {
      await page.locator('#username').fill(person);
      await page.locator('#password').fill(password);
      await page.getByRole('button', { name: 'OK' }).click();
      await page.getByRole('button', { name: 'Continue' }).click();
    },
    [Symbol.asyncDispose]: stop,
  };
}

async function writeFiles(directory: TemporaryDirectory, origin: string): Promise<void> {
  const tables = gunzipSync(await readFile('/usr/share/doc/glewlwyd/database/init.sqlite3.sql.gz'));
  const groups = `json('{"multiple":true,"read":true,"write":true}')`;
  const withGroups = `update g_user_module_instance set gumi_parameters = json_set(gumi_parameters, '$."data-format".groups', ${groups});`;
  execFileSync('sqlite3', [directory.at('db')], { input: `pragma synchronous = off;\n${tables}\n${withGroups}` });
  // It follows no links, and Debian's files have some.
  const filter = (path: string): boolean => !path.endsWith('/config.json');
  await cp(`${share}/webapp`, directory.at('webapp'), { recursive: true, dereference: true, filter });
  await cp(`${share}/templates/config.json`, directory.at('webapp', 'config.json'));
  const template = await readFile(`${share}/templates/glewlwyd-debian.conf.properties`, 'utf8');
  const settings = template
    .replace(
      /^port=.*/m,
      `port=${new URL(origin).port}\nbind_address="127.0.0.1"\nstatic_files_path="${directory.at('webapp')}/"`,
    )
    .replace('_G_EXTRNAL_URL_', origin)
    .replace(/^log_mode=.*/m, 'log_mode="console"')
    .replace(/^@include.*/m, `database={type="sqlite3"; path="${directory.at('db')}";};`);
  await writeFile(directory.at('glewlwyd.conf'), settings);
  await writeFile(directory.at('secret'), clientSecret);
}

async function register(origin: string, redirectUris: readonly string[], people: readonly Person[]): Promise<void> {
  const headers: Record<string, string> = { 'content-type': 'application/json' };
  const post = async (path: string, body: object) => {
    const answer = await askHttp(`${origin}/api/${path}`, { headers, body });
    if (answer.status !== 200) throw new Error(`${path}: ${answer.status} ${JSON.stringify(answer.body)}`);
    return answer;
  };
  // The documented first login of a new database.
  const logIn = () => post('auth/', { username: 'admin', password: 'password' }).catch(() => undefined);
  headers['cookie'] = (await until('glewlwyd answers', logIn)).headers['set-cookie']?.[0]?.split(';')[0] ?? '';
  await post('mod/plugin/', { module: 'oidc', name: 'oidc', display_name: 'oidc', parameters: parametersFor(origin) });
  for (const username of people)
    await post('user/', { username, password, enabled: true, scope: ['openid'], groups: groupsOf[username] });
  await post('client/', {
    ...{ client_id: 'lic', name: 'lic', enabled: true, confidential: true, client_secret: clientSecret, scope: [] },
    redirect_uri: redirectUris,
    authorization_type: ['code', 'device_authorization'],
    token_endpoint_auth_method: ['client_secret_post', 'client_secret_basic'],
  });
}

function parametersFor(origin: string): object {
  const { privateKey: key, publicKey: cert } = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
    publicKeyEncoding: { type: 'spki', format: 'pem' },
  });
  const flows = {
    code: true,
    device: true,
    'id-token': true,
    refresh: false,
    token: false,
    none: false,
    password: false,
    client: false,
  };
  const claim = { type: 'string', mandatory: true, 'on-demand': false, scope: [] };
  return {
    ...{ iss: `${origin}/api/oidc`, 'jwt-type': 'rsa', 'jwt-key-size': '256', key, cert, 'jwks-show': true },
    ...{ 'access-token-duration': 3_600, 'refresh-token-duration': 3_600, 'code-duration': 600 },
    ...{ 'device-authorization-expiration': 600, 'device-authorization-interval': 1 },
    ...{
      'refresh-token-rolling': true,
      'allow-non-oidc': false,
      'pkce-allowed': true,
      scope: [],
      'allowed-scope': ['openid'],
    },
    ...Object.fromEntries(Object.entries(flows).map(([flow, isOn]) => [`auth-type-${flow}-enabled`, isOn])),
    claims: [
      { ...claim, name: 'groups', 'user-property': 'groups' },
      { ...claim, name: 'preferred_username', 'user-property': 'username' },
    ],
  };
}

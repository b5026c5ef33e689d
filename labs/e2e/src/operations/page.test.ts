import { readdirSync, readFileSync } from 'node:fs';
import { noticeCodes } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { blocks, spans } from './page.ts';

const tests = [
  ...readdirSync(import.meta.dirname).filter((file) => /\.(ci|long)\.test\.ts$/.test(file)),
  'haproxy.ts',
  'image.ts',
  'site.ts',
  '../hosting/move-out.ci.test.ts',
  '../installed/artifacts.ts',
]
  .map((file) => readFileSync(new URL(file, import.meta.url), 'utf8'))
  .join();
const proxies = ['nginx', 'haproxy'];
const scripts = blocks.filter(
  ({ language }) => !['yaml', 'json', 'text', 'mermaid', ...proxies].includes(language ?? ''),
);

/** Output of programs that the page quotes. All other code of several words is a setting or a command. */
const quotes = [
  'In sync',
  'standby, catching up',
  'standby, drained',
  'STATE HASH DIFFERS',
  'upgraded the ledger version',
  'there is no JSON gateway',
  'socket hang up',
  'permission denied',
  'invalid user ID or password',
  'user name is empty',
  'belongs to a different cluster',
  'If this network requires a proxy, set HTTPS_PROXY.',
  'HTTPS_PROXY is ignored',
  "Hosted seats don't work through a proxy that inspects TLS",
];

it('every block of commands in docs/run has a name, by which a test runs it', () => {
  // A machine with the RPM runs a block's variant in its place.
  expect(scripts.filter(({ name }) => !tests.includes(`.run('${name.replace(/-rpm$/, '')}'`))).toEqual([]);
  expect(new Set(scripts.map(({ name }) => name)).size).toBe(scripts.length);
});

it('every configuration of a proxy has a name, by which a test uses it', () => {
  const configurations = blocks.filter(({ language = '' }) => proxies.includes(language));
  expect(configurations.filter(({ name }) => !tests.includes(`block('${name}')`))).toEqual([]);
});

it('every command in the sentences and tables of docs/run is in a block, or a test runs it by its text', () => {
  const commands = spans.filter((text) => /\s/.test(text) && !/^\w+: /.test(text) && !quotes.includes(text));
  const inBlocks = ` ${scripts.map(({ text }) => text).join(' ')} `.replaceAll(/\s+/g, ' ');
  const run = [...tests.matchAll(/\bnamed\(\s*(['"])(.+?)\1/g)].map(([, , text]) => text);
  expect(commands).toContain('lic status');
  // The tests in ../advice run these.
  const isAdvised = (text: string) =>
    text.startsWith('lic ') && Object.values(noticeCodes).some(({ advice }) => advice.includes(`\`${text}\``));
  expect(commands.filter((text) => !inBlocks.includes(` ${text} `) && !run.includes(text) && !isAdvised(text))).toEqual(
    [],
  );
});

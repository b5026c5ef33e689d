// @module-tag long
// Runs the programs of the page from packed tarballs, outside the checkout. Only their ports are changed.
import { readFileSync } from 'node:fs';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { whyNoLocalCluster } from '@lic/consensus-etcd/internal';
import { startLocalCluster } from '@lic/consensus-etcd/local-cluster';
import { hostBindingOf } from '@lic/core';
import { runtime } from '@lic/runtime';
import { freeBasePort } from '@lic/support/free-ports';
import { RunningProcess } from '@lic/support/lic-process';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { installPackages } from './install-packages.ts';

const page = readFileSync(inRepository('docs/run/custom/build-a-server.md'), 'utf8');

/** The text of the page's code blocks with this heading, such as `js sign.mjs`. */
function code(heading: string): string {
  const blocks = page.split('```').filter((block) => block.startsWith(`${heading}\n`));
  expect(blocks, heading).not.toEqual([]);
  return blocks.map((block) => block.slice(heading.length + 1)).join('');
}

function replaced(text: string, old: string, next: string): string {
  expect(text).toContain(old);
  return text.replace(old, () => next);
}

/** A program of the page, after the page's diff for it. */
function patched(file: string, diff = file): string {
  const unmarked = (lines: string): string => lines.replaceAll(/^[-+]/gm, '');
  let text = code(`js ${file}`);
  for (const [, removed = '', added = ''] of code(`diff ${diff}`).matchAll(/((?:^-.*\n)+)((?:^\+.*\n)+)/gm))
    text = replaced(text, unmarked(removed), unmarked(added));
  expect(text).not.toBe(code(`js ${file}`));
  return text;
}

let project: TemporaryDirectory;
beforeAll(async () => {
  project = await TemporaryDirectory.make();
  await installPackages(code('sh install').match(/@lic\/\S+/g) ?? [], project.path);
});
afterAll(() => project[Symbol.asyncDispose]());

function run(directory: string, ...args: readonly string[]): RunningProcess {
  const program = new RunningProcess('env', '-C', directory, process.execPath, ...args);
  onTestFinished(() => program[Symbol.asyncDispose]());
  return program;
}

async function startTriad(directory: string, ...flags: readonly string[]): Promise<Map<string, RunningProcess>> {
  const servers = new Map(['a', 'b', 'c'].map((name) => [name, run(directory, 'server.mjs', name, ...flags)]));
  for (const server of servers.values()) await server.line('has joined the triad');
  return servers;
}

async function followPage({ sign = code('js sign.mjs'), server = code('js server.mjs') } = {}): Promise<void> {
  const directory = await mkdtemp(project.at('case-'));
  await writeFile(join(directory, 'sign.mjs'), replaced(sign, '7411', String(await freeBasePort())));
  await writeFile(join(directory, 'server.mjs'), server);
  await writeFile(join(directory, 'product.mjs'), code('js product.mjs'));
  await outputOf([process.execPath, 'sign.mjs'], directory);
  const first = await startTriad(directory, '--new');

  const product = run(directory, 'product.mjs');
  const leaders = () => product.lines.flatMap((line) => /^holding the seat; in control: (\w)$/.exec(line)?.[1] ?? []);
  await product.line('holding the seat');
  await expect.poll(leaders).not.toEqual([]);
  const killed = leaders().at(-1)!;
  await first.get(killed)!.stop('SIGKILL');
  await expect.poll(() => leaders().at(-1)).not.toBe(killed);

  await Promise.all([...first.values()].map((one) => one.stop('SIGKILL')));
  const reportCount = leaders().length;
  const second = await startTriad(directory);
  await expect.poll(() => leaders().length).toBeGreaterThan(reportCount);

  expect(await product.stop('SIGINT')).toBe(0);
  expect(product.lines.filter((line) => line.startsWith('the seat'))).toEqual(['the seat has ended: checkedIn']);
  for (const one of second.values()) expect(await one.stop('SIGTERM')).toBe(0);
}

it('a triad from the packages keeps a seat through a kill and a restart', () => followPage());

it('one changed line makes it use WebSocket', () => followPage({ sign: patched('sign.mjs') }));

it('three changed lines make it use etcd', async ({ skip }) => {
  const missing = whyNoLocalCluster();
  skip(missing !== undefined, missing);
  await using cluster = await startLocalCluster({ runtime, members: 1 });
  await followPage({ server: replaced(patched('server.mjs'), 'http://127.0.0.1:2379', cluster.endpoints[0]!) });
});

it('a bound server starts after its machine got another disk, but only with hostFacts', async () => {
  const directory = await mkdtemp(project.at('case-'));
  const write = (file: string, text: string) => writeFile(join(directory, file), text);
  const licensed = { machineId: 'd35c'.repeat(8), disks: ['WD-1234567'] };
  const sign = replaced(code('js sign.mjs'), '7411', String(await freeBasePort()));
  await write(
    'sign.mjs',
    replaced(sign, 'const features', `servers[0].hostId = '${hostBindingOf(licensed)}';\nconst features`),
  );
  await outputOf([process.execPath, 'sign.mjs'], directory);

  const startAndStop = async (program: string): Promise<string> => {
    await write('server.mjs', replaced(program, 'await server.joined;', 'await server.stop();'));
    return outputOf([process.execPath, 'server.mjs', 'a'], directory);
  };
  const bound = patched('server.mjs', 'bound');
  await expect(startAndStop(bound), 'on another machine').rejects.toThrow('HOST_ID_MISMATCH');

  // A test can't add a disk, so it replaces the result of `hostHere`.
  const hostFacts = { ...licensed, disks: [...licensed.disks, 'WD-7654321'] };
  const changed = replaced(bound, 'await hostHere()', JSON.stringify({ hostId: hostBindingOf(hostFacts), hostFacts }));
  const withoutFacts = replaced(changed, '...identity, hostId, hostFacts', '...identity, hostId');
  await expect(startAndStop(withoutFacts)).rejects.toThrow('HOST_ID_MISMATCH');
  await startAndStop(changed);
});

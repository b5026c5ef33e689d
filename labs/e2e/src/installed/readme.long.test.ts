// Follows the root's README in a fresh clone. Its ports are fixed, so its commands run in a network namespace.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { spawnSync } from '@lic/support/children';
import { RunningProcess } from '@lic/support/lic-process';
import { NetworkNamespace } from '@lic/support/network-namespace';
import { outputOf, sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { buildMsMax, repository, snapshot } from './artifacts.ts';

const readme = readFileSync(join(repository, 'README.md'), 'utf8');
const [product = ''] = /(?<=```js\n).*?(?=```)/s.exec(readme) ?? [];
const [demo = ''] = /(?<=`)\.\/lic triad --demo(?=`)/.exec(readme) ?? [];
const commands = (readme.match(/(?<=```sh\n).*?(?=\n```)/gs) ?? []).flatMap((block) => block.split('\n'));

/** The process id in the row of the server in control, which follows its applied index. */
const leaderOf = (status: string) => /^ *\d .* in-control\D+\d+ +(\d+)/m.exec(status)?.[1];

/** Runs commands in the clone, with their own network and process ids. Disposal ends them all. */
async function startMachine(clone: TemporaryDirectory) {
  const network = await NetworkNamespace.start(clone, [], 'sleep infinity & true');
  const processes = ['--mount', `--pid=/proc/${network.init.pid}/ns/pid_for_children`];
  const [enter, ...shell] = [...network.enter, ...processes, 'env', '-C', clone.path, 'bash', '-ec'];
  return {
    run: (command: string) => outputOf([enter, ...shell, command]),
    terminal: (command: string) => new RunningProcess(enter, ...shell, command),
    [Symbol.asyncDispose]: () => network[Symbol.asyncDispose](),
  };
}

it("the README's commands work as printed", { timeout: buildMsMax }, async ({ skip }) => {
  skip(
    spawnSync('unshare', ['--net', '--pid', '--fork', '--mount-proc', 'ip', 'link']).status !== 0,
    'needs namespaces',
  );
  const [
    start = '',
    test,
    hostedDemo = '',
    pack = '',
    runProduct = '',
    checkout = '',
    status = '',
    kill = '',
    statusAgain = '',
    ...more
  ] = commands;
  // CI runs `npm test` itself.
  expect([test, ...more]).toEqual([expect.stringMatching(/^npm test\b/)]);

  await using clone = await TemporaryDirectory.make();
  // Every npm script installs the dependencies first. That needs the registry, which the namespace can't reach.
  await sh(`git clone -q '${await snapshot()}' . && npm run clean`, clone.path);
  await using machine = await startMachine(clone);
  const { run, terminal } = machine;

  const triad = terminal(start);
  await triad.line('The triad runs.');
  await triad.line('://127.0.0.1:7412');

  writeFileSync(clone.at('product.mjs'), product);
  await run(pack);
  expect(await run(runProduct)).toBe('at work under a seat\n');

  // A stand-by that wins the first election soon hands control to the primary.
  await until('the primary is in control', async () => /primary +in-control/.test(await run(status)));
  const holder = terminal(checkout);
  const grantRow = /^\S+ +compare +1 /m;
  const before = await until('the seat is held', () => run(status).then((text) => grantRow.test(text) && text));
  await run(kill.replace('PID', leaderOf(before) ?? expect.unreachable(before)));
  await holder.line('resumed');
  const [, ...quoted] = /The second terminal says `(.+?)`.*`(.+?)`/.exec(readme) ?? expect.unreachable('no quotes');
  for (const text of quoted) expect(holder.lines.join('\n')).toContain(text);
  // The exit code of the status is not 0 while a server is down.
  const after = await run(`set +e; ${statusAgain}\ntrue`);
  expect([undefined, leaderOf(before)], after).not.toContain(leaderOf(after));
  expect(grantRow.exec(after)?.[0]).toBe(grantRow.exec(before)?.[0]);

  await machine[Symbol.asyncDispose]();
  await using restarted = await startMachine(clone);
  await restarted.terminal(demo).line('The demo runs.');
  await restarted.terminal(hostedDemo).line('To take one of them');
});

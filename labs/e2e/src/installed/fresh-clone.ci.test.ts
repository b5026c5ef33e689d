// @module-tag long
// A newcomer's commands in a fresh clone. Their ports are fixed, so they run in a network namespace.
import { appendFileSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { spawnSync } from '@lic/support/children';
import { RunningProcess } from '@lic/support/lic-process';
import { NetworkNamespace } from '@lic/support/network-namespace';
import { outputOf, sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { buildMsMax, repository, snapshot } from './artifacts.ts';

const readme = readFileSync(join(repository, 'README.md'), 'utf8');
const [product = ''] = /(?<=```js\n).*?(?=```)/s.exec(readme) ?? [];
const [demo = ''] = /(?<=`)\.\/lic triad --demo(?=`)/.exec(readme) ?? [];
const [
  start = '',
  test = '',
  pack = '',
  add = '',
  install = '',
  checkout = '',
  status = '',
  kill = '',
  statusAgain = '',
  runProduct = '',
  hostedDemo = '',
  ...otherCommands
] = (readme.match(/(?<=```sh\n).*?(?=\n```)/gs) ?? []).flatMap((block) => block.split('\n'));

const hasNamespaces = spawnSync('unshare', ['--net', '--pid', '--fork', '--mount-proc', 'ip', 'link']).status === 0;

let clone: TemporaryDirectory;

/** The process id in the row of the server in control, which follows its applied index. */
const leaderOf = (report: string) => /^ *\d .* in-control\D+\d+ +(\d+)/m.exec(report)?.[1];

/** Runs commands in the clone, with their own network and process ids. Disposal ends them all. */
async function startMachine() {
  const network = await NetworkNamespace.start(clone, [], 'sleep infinity & true');
  const processes = ['--mount', `--pid=/proc/${network.init.pid}/ns/pid_for_children`];
  const [enter, ...shell] = [...network.enter, ...processes, 'env', '-C', clone.path, 'bash', '-ec'];
  return {
    run: (command: string) => outputOf([enter, ...shell, command]),
    terminal: (command: string) => new RunningProcess(enter, ...shell, command),
    [Symbol.asyncDispose]: () => network[Symbol.asyncDispose](),
  };
}

beforeAll(async () => {
  clone = await TemporaryDirectory.make();
  // Every npm script installs the dependencies first. That needs the registry, which the namespace can't reach.
  await sh(`git clone -q '${await snapshot()}' . && npm run clean`, clone.path);
}, buildMsMax);
afterAll(() => clone[Symbol.asyncDispose]());

beforeEach(async ({ skip }) => {
  skip(!hasNamespaces, 'needs namespaces');
  await sh('git checkout -q . && rm -rf .lic-data', clone.path);
  writeFileSync(clone.at('product.mjs'), product);
});

describe('the README', { timeout: buildMsMax }, () => {
  it('has no command that goes untested', () => {
    expect(otherCommands).toEqual([]);
    // Here, it would run all short tests a second time.
    expect(readFileSync(join(repository, '.ci/run'), 'utf8')).toContain(`\nstep ${test.replace(/ +#.*/, '')}\n`);
    // Packing takes too long here. tooling/release/add-lic.ci.test.ts runs these two commands.
    expect(`${add}\n${install}`).toMatch(/^node lic-packages\/add-lic\.mjs npm .*\nnpm install$/);
  });

  it('runs a triad that serves a product, and keeps a seat when a server is killed', async () => {
    await using machine = await startMachine();
    const { run, terminal } = machine;

    const triad = terminal(start);
    await triad.line('The triad is running.');
    expect(await run(runProduct)).toBe('at work under a seat\n');
    await triad.line('://127.0.0.1:7412');

    // A standby that wins the first election soon hands control to the primary.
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

    expect(await run(runProduct)).toBe('at work under a seat\n');
    await terminal(hostedDemo).line('To check out one of them');
  });

  it('builds the client again only after a change, also of a package that is bundled into it', async () => {
    // `--help` ends the command after its build.
    const build = () => sh('npm start -- --help', clone.path);
    const builtMs = () => statSync(clone.at('packages/client/dist/index.js')).mtimeMs;
    await build();
    const firstMs = builtMs();
    await build();
    expect(builtMs()).toBe(firstMs);

    appendFileSync(clone.at('packages/core/src/crypto/node.ts'), "console.log('pulled');\n");
    await build();
    expect(await sh(`node -e "import('@lic/client')"`, clone.path)).toBe('pulled\n');
  });

  it('runs the demo, and packs a client that takes a seat in another project', { tags: 'long' }, async () => {
    await using project = await TemporaryDirectory.make();
    await sh(pack, clone.path);
    await sh(`cp '${clone.at('product.mjs')}' . && ln -s '${clone.at('.lic-data')}' .`, project.path);
    await sh(`cp -r '${clone.at('release')}' lic-packages\nnpm init -y\n${add}\n${install}`, project.path);

    await using machine = await startMachine();
    await machine.terminal(start).line('The triad is running.');
    expect(await machine.run(`cd '${project.path}'\n${runProduct}`)).toBe('at work under a seat\n');
    await machine.terminal(demo).line('The demo is running.');
  });
});

describe('pnpm dev', { timeout: buildMsMax }, () => {
  it('restarts the triad after each change, outlasts a build error, and leaves no process after Ctrl-C', async () => {
    await using machine = await startMachine();
    const { run } = machine;
    // As in a terminal, the command gets a process group.
    const dev = machine.terminal('echo $$ > dev.log; exec setsid --wait node_modules/.bin/pnpm dev');
    await dev.line('Ctrl-C stops the servers.');
    const save = (path: string, text: string) => {
      dev.lines.length = 0;
      appendFileSync(clone.at(path), text);
    };

    const source = 'packages/consensus/src/driver/raft.ts';
    save(source, 'const broken = (;\n');
    await dev.line('The build has failed.');
    expect(dev.lines.join('\n')).toContain(source);
    expect(await run(runProduct)).toBe('at work under a seat\n');

    await sh(`sed -i '$s/.*/console.error("fixed");/' ${source}`, clone.path);
    await dev.line('The triad is running.');
    expect(readFileSync(clone.at('.lic-data/primary/server.log'), 'utf8')).toContain('fixed\n');

    // The console is a bundle of its own.
    save('apps/console/src/index.html', '<!-- edited -->\n');
    await dev.line('The triad is running.');
    expect(
      await run(`node -e "fetch('http://127.0.0.1:7412').then((page) => page.text()).then(console.log)"`),
    ).toContain('<!-- edited -->');
    expect(await run(runProduct)).toBe('at work under a seat\n');

    await run('kill -INT -- -$(cat dev.log)');
    await dev.ended();
    expect(dev.lines.join('\n')).toContain('Stopped.');
    // The namespace has its own /proc.
    expect(await run(String.raw`cat /proc/[0-9]*/cmdline | tr '\0' ' '`)).not.toMatch(/lic\.js|run\.mjs|esbuild/);
  });
});

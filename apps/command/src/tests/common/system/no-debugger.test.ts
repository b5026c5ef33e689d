import { readFile, writeFile } from 'node:fs/promises';
import { prepareTriadDirectory } from '@lic/setup/src/triad/triad-directory.ts';
import { freeBasePort } from '@lic/support/free-ports';
import { lic, RunningProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';

/** Says at the exit of the process whether its debugger is open. Nothing connects to it. */
const report = `const inspector = require('node:inspector');
process.on('exit', () => require('node:fs').writeSync(1, inspector.url() === undefined ? 'debugger closed\\n' : 'debugger open\\n'));`;

/** Starts `lic serve` after this script. */
async function serveAfter(directory: TemporaryDirectory, script: string): Promise<RunningProcess> {
  const terms = directory.at('terms.json');
  const features = [{ name: 'compare', version: '12.0', count: 1 }];
  await writeFile(
    terms,
    JSON.stringify({ vendor: 'acme', licensee: 'Test', servers: [{ rank: 1, name: 'only' }], features }),
  );
  const { servers } = await prepareTriadDirectory({
    directory: directory.at('triad'),
    terms,
    basePort: await freeBasePort(),
    overrides: {},
  });
  await writeFile(directory.at('before.cjs'), script);
  const flags = ['--inspect-port=0', '--require', directory.at('before.cjs')];
  return new RunningProcess(process.execPath, ...flags, lic, 'serve', '-c', servers[0]!.configPath, '--new', '--json');
}

it('SIGUSR1 neither opens the debugger of a server nor ends it', { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  await using server = await serveAfter(directory, report);
  await server.line('"ready"');
  server.signal('SIGUSR1');
  server.signal('SIGHUP');
  await server.line('were reloaded');
  expect(await server.stop('SIGTERM')).toBe(0);
  expect(server.lines.filter((line) => /debugger/i.test(line))).toEqual(['debugger closed']);
});

it.each(['../../../../../../apps/server/bin/lic.js', '../../../../../../tooling/release/binary-main.cjs'])(
  '%s listens for SIGUSR1 before all else',
  async (path) => {
    const lines = (await readFile(new URL(path, import.meta.url), 'utf8')).split('\n');
    expect(lines.find((line) => /^\w/.test(line))).toBe("process.on('SIGUSR1', () => {});");
  },
);

it('closes a debugger that SIGUSR1 has opened while Node was starting', { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  const early = `${report}\nprocess.kill(process.pid, 'SIGUSR1');\nwhile (inspector.url() === undefined);`;
  await using server = await serveAfter(directory, early);
  await server.line('Debugger listening');
  await server.line('in control');
  expect(await server.stop('SIGTERM')).toBe(0);
  expect(server.lines).toContain('debugger closed');
});

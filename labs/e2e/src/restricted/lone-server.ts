import { writeFile } from 'node:fs/promises';
import { lic as licInProcess } from '@lic/command/src/testing/lic.ts';
import { prepareTriadDirectory } from '@lic/setup/src/triad/triad-directory.ts';
import { freeBasePort } from '@lic/support/free-ports';
import { licCommand, RunningProcess } from '@lic/support/lic-process';
import type { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';

/** A program and its first arguments. */
export type Command = readonly [string, ...string[]];

/** Runs a command to its end. */
export async function run(command: Command, ...args: readonly string[]) {
  const running = new RunningProcess(...command, ...args);
  return { code: await running.ended(), output: running.lines.join('\n') };
}

/** Writes the files of a single server that has seats of `compare`. */
export async function loneServer(site: TemporaryDirectory, overrides: Record<string, unknown> = {}) {
  const features = [{ name: 'compare', version: '1', count: 5 }];
  const terms = { vendor: 'acme', licensee: 'Test', servers: [{ rank: 1, name: 'only' }], features };
  await writeFile(site.at('terms.json'), JSON.stringify(terms));
  const [directory, basePort] = [site.at('triad'), await freeBasePort()];
  const { servers, vendorKey } = await prepareTriadDirectory({
    directory,
    terms: site.at('terms.json'),
    basePort,
    tls: true,
    overrides,
  });
  const config = servers[0]?.configPath ?? '';
  const access = ['--dir', directory];
  const start = async (command: Command = licCommand): Promise<RunningProcess> => {
    const server = new RunningProcess(...command, 'serve', '-c', config, '--new', '--json');
    await server.line('"ready":true');
    await until('it grants seats', async () => (await licInProcess('status', ...access)).code === 0);
    return server;
  };
  return { access, config, vendorKey, start };
}

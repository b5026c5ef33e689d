import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { chmod, copyFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { execFileAsync, exitCodeOf } from '@lic/support/children';
import { freeBasePort } from '@lic/support/free-ports';
import { lic } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';

const page = readFileSync(new URL('../../../docs/guides/getting-started.md', import.meta.url), 'utf8');
/** The code block with this name in the page. */
const block = (name: string): string => new RegExp(`\`\`\`\\w+ ${name}\n(.*?)\`\`\``, 's').exec(page)?.[1] ?? '';

it('docs/guides/getting-started.md leads to three servers that grant seats', { timeout: 120_000 }, async () => {
  await using directory = await TemporaryDirectory.make();
  const basePort = await freeBasePort();
  /** All three servers run on this machine, each on its own port. */
  const here = (text: string) =>
    text.replaceAll(/lic(\d)\.example\.com:7411/g, (_, rank) => `127.0.0.1:${basePort + 10 * (Number(rank) - 1)}`);
  // `lic`, as if it were installed.
  await writeFile(directory.at('lic'), `#!/bin/sh\nexec '${process.execPath}' '${lic}' "$@"\n`);
  await chmod(directory.at('lic'), 0o755);
  const env = { ...process.env, PATH: `${directory.path}:${process.env.PATH}`, NO_COLOR: '1' };
  const run = (name: string, cwd = directory.path) =>
    execFileAsync('sh', ['-ec', here(block(name))], { cwd, env, encoding: 'utf8' });

  await run('keys');
  let terms = here(block('terms'));
  for (const rank of [1, 2, 3]) {
    await mkdir(directory.at(`lic${rank}`));
    const { stdout } = await run('identity', directory.at(`lic${rank}`));
    const [key = ''] = /ed25519:[\w-]+/.exec(stdout) ?? [];
    terms = terms.replace(`FILL IN: the key of lic${rank}`, key);
  }
  await writeFile(directory.at('terms.json'), terms);
  await run('sign');

  await copyFile(directory.at('vendor/vendor.pub'), directory.at('vendor.pub'));
  const servers: ChildProcess[] = [];
  try {
    for (const rank of [1, 2, 3]) {
      const cwd = directory.at(`lic${rank}`);
      for (const file of ['acme.lic', 'vendor.pub']) await copyFile(directory.at(file), `${cwd}/${file}`);
      await run('init', cwd);
      if (rank === 1) expect((await run('verify', cwd)).stdout).toContain('lic.yaml can be used.');
      servers.push(spawn('sh', ['-ec', `exec ${block('serve')}`], { cwd, env, stdio: 'ignore' }));
    }
    const { stdout } = await until('the servers grant seats', () => run('check'), { boundMs: 60_000 });
    expect(stdout).toContain('at work under a seat');
    expect(await readFile(directory.at('lic1/data/admin.token'), 'utf8')).not.toBe('');
  } finally {
    await Promise.all(
      servers.map(async (server) => {
        if (server.kill()) await exitCodeOf(server);
      }),
    );
  }
});

import { freeBasePort } from '@lic/support/free-ports';
import { isAlive, LicProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { expect, it, onTestFinished } from 'vitest';

it('ends lic triad and its servers at a second signal, even if they hang', { timeout: 120_000 }, async () => {
  await using directory = await TemporaryDirectory.make();
  const port = String(await freeBasePort());
  await using triad = new LicProcess('triad', '--dir', directory.at('t'), '--base-port', port, '--json');
  const { servers } = JSON.parse(await triad.line('"ready"')) as { servers: { pid: number }[] };
  const alive = (): number[] => servers.map(({ pid }) => pid).filter(isAlive);
  onTestFinished(() => {
    for (const pid of alive()) process.kill(pid, 'SIGKILL');
  });
  for (const pid of alive()) process.kill(pid, 'SIGSTOP');
  triad.signal('SIGINT');
  await triad.line('Stopping');
  expect(await triad.stop('SIGTERM')).toBeNull();
  await until('no server is left', async () => (alive().length === 0 ? true : undefined));
});

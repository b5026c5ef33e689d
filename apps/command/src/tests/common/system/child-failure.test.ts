import { rm, writeFile } from 'node:fs/promises';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it, onTestFinished, vi } from 'vitest';

it('a directory sync and a pull ask for a restart only after lic has changed', { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  const script = directory.at('lic.js');
  await writeFile(script, 'process.exit(1)');
  const { argv } = process;
  process.argv = [process.execPath, script];
  onTestFinished(() => {
    process.argv = argv;
    // Later test files must not get the modules that have noted this test's script.
    vi.resetModules();
  });
  // These modules note the files of lic when they are loaded.
  vi.resetModules();
  const { processDirectory } = await import('@lic/server/src/daemon/directory-process.ts');
  const { processPuller } = await import('@lic/server/src/daemon/process-puller.ts');
  const ldap = processDirectory({} as Parameters<typeof processDirectory>[0]);
  const puller = processPuller(directory.at('config.yaml'), directory.path);
  const askForRestart = async () => {
    const outcomes = await Promise.allSettled([ldap.read([], new AbortController().signal), puller.pull()]);
    return outcomes.map((one) => one.status === 'rejected' && String(one.reason).includes('needs a restart'));
  };

  expect(await askForRestart()).toEqual([false, false]);
  await writeFile(script, 'process.exit(2) // Another version.');
  expect(await askForRestart()).toEqual([true, true]);
  await rm(script);
  expect(await askForRestart()).toEqual([true, true]);
});

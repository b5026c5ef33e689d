import childProcess from 'node:child_process';
import fileSystem, { mkdir, writeFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { dirname } from 'node:path';
import { parseServerConfig } from '@lic/common/src/config/server-config.ts';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it, onTestFinished, vi } from 'vitest';
import { checkData } from './check-data.ts';

/** Permission bits would not do, since root may access every file. */
function denyAccessTo(denied: string): void {
  const { access } = fileSystem;
  const spy = vi.spyOn(fileSystem, 'access').mockImplementation(async (path, mode) => {
    await access(path, mode);
    if (path === denied) throw Object.assign(new Error('permission denied'), { code: 'EACCES' });
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
}

const settings = {
  license: 'a.lic',
  vendorKey: 'a.pub',
  identity: 'a.key',
  data: '.',
  listen: ['tcp://127.0.0.1:7411'],
};

it.each([
  ['admin.token', 'error', 'read'],
  ['log/1.seg', 'error', 'write'],
  ['log/1.snap', 'error', 'read'],
  ['usage/2026-01-11-000000000009.jsonl', 'error', 'write'],
  ['usage/2026-01-10-000000000001.jsonl', 'warning', 'read'],
  ['pulled.lic', 'warning', 'read'],
])('reports denied access to %s at the level %s', async (name, level, verb) => {
  await using directory = await TemporaryDirectory.make();
  const denied = directory.at(...name.split('/'));
  for (const path of [denied, directory.at('log', '1.seg'), directory.at('usage', '2026-01-11-000000000009.jsonl')]) {
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, '');
  }
  denyAccessTo(denied);

  const findings = await checkData(parseServerConfig(JSON.stringify(settings), directory.at('config.yaml')));
  expect(findings.filter((finding) => finding.level !== 'ok')).toEqual([
    { level, key: 'data', code: 'EACCES', text: expect.stringContaining(`can't ${verb} ${denied}.`) },
  ]);
});

it.runIf(process.platform === 'linux')('fails without the program flock, as the start would', async () => {
  await using directory = await TemporaryDirectory.make();
  const { spawnSync } = childProcess;
  // lic always searches /usr/bin, so a changed PATH would not hide the program.
  const spy = vi.spyOn(childProcess, 'spawnSync').mockImplementation(() => spawnSync(directory.at('flock')));
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
  const checked = checkData(parseServerConfig(JSON.stringify(settings), directory.at('config.yaml')));
  await expect(checked).rejects.toMatchObject({ code: 'LOCK_UNAVAILABLE' });
});

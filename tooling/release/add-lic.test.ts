import { readFileSync } from 'node:fs';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it, onTestFinished } from 'vitest';
import { writeScriptFor } from './add-lic-script.mjs';
import { write } from './files.mjs';

/** A project with these files and a release in `lic`, from which the tarball of `@lic/server` is missing. */
async function projectWith(files: Record<string, string>) {
  const directory = await TemporaryDirectory.make();
  onTestFinished(() => directory[Symbol.asyncDispose]());
  const all = { 'lic/client.tgz': '', 'lic/runtime.tgz': '', 'lic/testkit.tgz': '', 'src/index.js': '', ...files };
  for (const [path, text] of Object.entries(all)) write(directory.at(path), text);
  const script = writeScriptFor(directory.at('lic'), {
    '@lic/client': { tarball: 'client.tgz', needs: ['@lic/runtime'] },
    '@lic/runtime': { tarball: 'runtime.tgz', needs: [] },
    '@lic/server': { tarball: 'server.tgz', needs: ['@lic/runtime'] },
    '@lic/testkit': { tarball: 'testkit.tgz', needs: ['@lic/runtime'] },
  });
  const read = (path: string) => readFileSync(directory.at(path), 'utf8');
  return {
    add: (args: string, cwd = 'src') => outputOf([process.execPath, script, ...args.split(' ')], directory.at(cwd)),
    read,
    manifest: (path = 'package.json') => JSON.parse(read(path)),
  };
}

const client = { '@lic/client': 'file:./lic/client.tgz' };
const runtime = { '@lic/runtime': 'file:./lic/runtime.tgz' };
const testkit = { '@lic/testkit': 'file:./lic/testkit.tgz' };

it("keeps the user's entries, indentation and line endings, and changes nothing on a second run", async () => {
  const format = (value: object) => `\uFEFF${JSON.stringify(value, null, '\t').replaceAll('\n', '\r\n')}`;
  const project = await projectWith({ 'package.json': format({ resolutions: { z: '$&' }, name: 'a' }) });
  await project.add('yarn @lic/client');
  const resolutions = { z: '$&', ...client, ...runtime };
  expect(project.read('package.json')).toBe(format({ resolutions, name: 'a', dependencies: client }));
  expect(await project.add('yarn')).toMatch(/^Now run "yarn install" in /);
});

it('replaces only its own lines in pnpm-workspace.yaml', async () => {
  const yaml = (...ours: string[]) =>
    ['# Ours', 'overrides: # pinned', ...ours, '    # Why', '    z: 1', '', 'packages: []', ''].join('\r\n');
  const project = await projectWith({ 'package.json': '{}', 'pnpm-workspace.yaml': yaml("    '@lic/runtime': old") });
  await project.add('pnpm @lic/client');
  expect(project.read('pnpm-workspace.yaml')).toBe(
    yaml('    "@lic/client": "file:./lic/client.tgz"', '    "@lic/runtime": "file:./lic/runtime.tgz"'),
  );
  expect(project.manifest()).toEqual({ dependencies: client });
});

it('with npm, keeps development dependencies apart, and leaves no conflicting override', async () => {
  const project = await projectWith({ 'package.json': '{ "overrides": { "@lic/runtime": "1.0.0" } }' });
  await project.add('npm --save-dev @lic/testkit');
  await project.add('npm @lic/client');
  expect(project.manifest()).toEqual({
    overrides: { ...client, ...runtime, ...testkit },
    dependencies: client,
    devDependencies: testkit,
  });
});

it('leaves a workspace alone if the project is not its member', async () => {
  const project = await projectWith({ 'package.json': '{ "workspaces": ["apps/*"] }', 'src/package.json': '{}' });
  expect(await project.add('bun @lic/runtime')).toContain('The tarballs are outside');
  expect(project.manifest()).toEqual({ workspaces: ['apps/*'] });
  expect(project.manifest('src/package.json').resolutions).toEqual({ '@lic/runtime': 'file:../lic/runtime.tgz' });
});

it.for([
  { args: '@lic/client', error: 'Usage:' },
  { args: 'pnpm', error: 'no @lic packages yet' },
  { args: 'pnpm @lic/clinet', error: 'Unknown package: @lic/clinet' },
  { args: 'pnpm @lic/server', error: 'server.tgz is missing' },
  { args: 'pnpm @lic/client', yaml: 'overrides: { z: 1 }', error: "Can't edit the overrides" },
  { args: 'pnpm @lic/client', yaml: 'overrides:\n  { z: 1 }', error: "Can't edit the overrides" },
  { args: 'pnpm @lic/client', json: '[]', error: 'expected an object' },
])('refuses with "$error", and changes nothing', async ({ args, json = '{}', yaml = '', error }) => {
  const project = await projectWith({ 'package.json': json, 'pnpm-workspace.yaml': yaml });
  await expect(project.add(args)).rejects.toThrow(error);
  expect([project.read('package.json'), project.read('pnpm-workspace.yaml')]).toEqual([json, yaml]);
});

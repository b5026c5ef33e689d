import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import ts from 'typescript';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../process.mjs';
import { mayImport } from './table.mjs';

test.each(['client', 'server-app'])(
  'the built @lic/%s imports no plug-in, only the packages of the import table',
  (name) => {
    const bundled = name === 'client' ? ['packages/core', 'packages/protocol'] : [];
    const allowed = (mayImport[`packages/${name}`] as readonly string[]).filter((one) => !bundled.includes(one));
    const ours = builtImports(join(root, 'packages', name))
      .filter((target) => target.startsWith('@lic/'))
      .map((target) => target.split('/', 2).join('/'));
    expect([...new Set(ours)]).toEqual(allowed.map((directory) => directory.replace('packages/', '@lic/')).sort());
  },
);

test('static and dynamic imports are found, also in files that an entry point loads', () => {
  const directory = mkdtempSync(join(tmpdir(), 'lic-built-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const files = {
    'package.json': JSON.stringify({ exports: { '.': { types: './dist/a.d.ts', default: './dist/a.js' } } }),
    'dist/a.js': 'import { x } from "./b.js"; export * from "@lic/exported";',
    'dist/b.js': 'import "./a.js"; export const x = () => import("./deep/c.js");',
    'dist/deep/c.js': 'const y = await import("@lic/awaited"); import z from "@lic/imported"; // import "@lic/remark"',
    'dist/unused.js': 'import "@lic/unused";',
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  }
  expect(builtImports(directory)).toEqual(['@lic/awaited', '@lic/exported', '@lic/imported']);
});

/** The external imports of all built files that a package exposes. */
function builtImports(directory: string): readonly string[] {
  const { exports } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as { readonly exports: object };
  const files = new Set(builtEntries(exports).map((path) => join(directory, path)));
  const outside = new Set<string>();
  // Iterating a set also visits the items added meanwhile.
  for (const file of files)
    for (const { fileName } of ts.preProcessFile(readFileSync(file, 'utf8'), true, true).importedFiles)
      if (fileName.startsWith('.')) files.add(join(dirname(file), fileName));
      else outside.add(fileName);
  return [...outside].sort();
}

function builtEntries(exports: object | string): readonly string[] {
  if (typeof exports === 'string') return exports.endsWith('.js') ? [exports] : [];
  return Object.values(exports).flatMap((target: object | string) => builtEntries(target));
}

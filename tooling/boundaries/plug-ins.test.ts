import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import ts from 'typescript';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../process.mjs';
import { mayImport } from './table.mjs';

test.each(['client', 'server-app'])('the built @lic/%s imports no plug-in: only these of our packages', (name) => {
  const allowed = mayImport[`packages/${name}`] as readonly string[];
  const ours = builtImports(join(root, 'packages', name))
    .filter((target) => target.startsWith('@lic/'))
    .map((target) => target.split('/', 2).join('/'));
  expect([...new Set(ours)]).toEqual(allowed.map((folder) => folder.replace('packages/', '@lic/')).sort());
});

test('an import is found in whatever way a built file names it, also in files that others load', () => {
  const folder = mkdtempSync(join(tmpdir(), 'lic-built-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const files = {
    'package.json': JSON.stringify({ exports: { '.': { types: './dist/a.d.ts', default: './dist/a.js' } } }),
    'dist/a.js': 'import { x } from "./b.js"; export * from "@lic/exported";',
    'dist/b.js': 'import "./a.js"; export const x = () => import("./deep/c.js");',
    'dist/deep/c.js': 'const y = await import("@lic/awaited"); import z from "@lic/imported"; // import "@lic/remark"',
    'dist/unused.js': 'import "@lic/unused";',
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  expect(builtImports(folder)).toEqual(['@lic/awaited', '@lic/exported', '@lic/imported']);
});

/** The external imports of all built files that a package exposes. */
function builtImports(folder: string): readonly string[] {
  const { exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { readonly exports: object };
  const files = new Set(builtEntries(exports).map((path) => join(folder, path)));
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

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import ts from 'typescript';
import { describe, expect, onTestFinished, test } from 'vitest';
import { root } from '../workspace/process.mjs';
import { mayImport } from './table.mjs';

const [sourceEntry, builtEntry] = [/(?<!\.d)\.ts$/, /\.js$/];

describe.each(['client', 'server-app'])('@lic/%s imports no plug-in, only the packages of the import table', (name) => {
  const allowed = (mayImport[`packages/${name}`] as readonly string[]).map((path) => `@lic/${basename(path)}`);
  const packagesIn = (entry: RegExp): Set<string> =>
    new Set(importsOf(join(root, 'packages', name), entry).flatMap((target) => target.match(/^@lic\/[^/]+/) ?? []));

  test('in its sources', () => {
    expect(packagesIn(sourceEntry)).toEqual(new Set(allowed));
  });

  test('in its build', { tags: 'slow' }, () => {
    const bundled = name === 'client' ? ['@lic/core', '@lic/protocol'] : [];
    expect(packagesIn(builtEntry)).toEqual(new Set(allowed.filter((one) => !bundled.includes(one))));
  });
});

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
  expect(importsOf(directory, builtEntry)).toEqual(['@lic/awaited', '@lic/exported', '@lic/imported']);
});

/** The external imports of all files that a package exposes through entry points with this ending. */
function importsOf(directory: string, entry: RegExp): readonly string[] {
  const { exports } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as { readonly exports: object };
  const files = new Set(
    targetsOf(exports)
      .filter((path) => entry.test(path))
      .map((path) => join(directory, path)),
  );
  const outside = new Set<string>();
  // Iterating a set also visits the items added meanwhile.
  for (const file of files)
    for (const { fileName } of ts.preProcessFile(readFileSync(file, 'utf8'), true, true).importedFiles)
      if (fileName.startsWith('.')) files.add(join(dirname(file), fileName));
      else outside.add(fileName);
  return [...outside].sort();
}

function targetsOf(exports: object | string): readonly string[] {
  if (typeof exports === 'string') return [exports];
  return Object.values(exports).flatMap((target: object | string) => targetsOf(target));
}

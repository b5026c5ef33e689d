// Compiles the pages' code against the sources of the packages.
import { readFileSync, symlinkSync } from 'node:fs';
import { join, relative } from 'node:path';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import ts from 'typescript';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { write } from '../release/files.mjs';
import { publishedDirectories } from '../workspace/packages.mjs';
import { root } from '../workspace/process.mjs';
import { sourceFiles } from '../workspace/source-files.mjs';
import { examplesOf, importsOf, openingOf } from './markdown.mjs';

/** The values that examples leave to the reader. */
const placeholders = `
import type { Identity } from '@lic/client';
import type { ldapDirectory } from '@lic/directory-ldap';
import type { HostingOptions } from '@lic/hosting';
import type { HttpApiOptions } from '@lic/http-api';
import type { ConsensusContext, Logger, StateMachine } from '@lic/interfaces';
import type { DatabaseOptions } from '@lic/postgres';
import type { Engine, EngineEvents } from '@lic/replication';
import type { CreateServerOptions } from '@lic/server-app';

declare global {
  const vendorKey: string, privateKeyPem: string, text: string, upload: string;
  const directory: string, version: string, clientAddress: string, left: string, right: string;
  const error: unknown, identity: Identity, logger: Logger, context: ConsensusContext;
  const options: CreateServerOptions, serverIdentity: CreateServerOptions['identity'];
  const transports: CreateServerOptions['transports'], readLicense: CreateServerOptions['readLicense'];
  const listen: string[], isNew: boolean;
  const bind: Parameters<typeof ldapDirectory>[0]['bind'];
  const metrics: HttpApiOptions['metrics'], assets: HttpApiOptions['assets'];
  const guard: DatabaseOptions['guard'], errorOf: DatabaseOptions['errorOf'];
  const secret: HostingOptions['secret'], sendPull: HostingOptions['sendPull'];
  const MyEngine: new (machine: StateMachine<unknown>, events: EngineEvents<unknown>) => Engine;
  function compare(left: string, right: string, options: { signal: AbortSignal }): Promise<void>;
  function renderPage(): string;
}
`;

const read = (page: string): string => readFileSync(join(root, page), 'utf8');

const openingExamples = publishedDirectories()
  .map((directory) => join(relative(root, directory), 'README.md'))
  .map((page) => ({ page, modules: examplesOf(openingOf(read(page))) }));

/** Other examples are often excerpts, so only their imports are compiled. */
const importsOfPages = sourceFiles(/\.md$/)
  .map((page) => {
    const imports = examplesOf(read(page)).flatMap(importsOf);
    return { page, modules: imports.filter(({ from }) => from.startsWith('@lic/')).map(({ statement }) => statement) };
  })
  .filter(({ modules }) => modules.length > 0);

const allModules = [placeholders, ...[...openingExamples, ...importsOfPages].flatMap(({ modules }) => modules)];

let project: TemporaryDirectory;
let program: ts.Program;
const pathOf = (code: string): string => project.at(`${allModules.indexOf(code)}.mts`);

beforeAll(async () => {
  project = await TemporaryDirectory.make();
  symlinkSync(join(root, 'node_modules'), project.at('node_modules'), 'junction');
  for (const code of allModules) write(pathOf(code), code);
  const base = ts.readConfigFile(join(root, 'tooling/typescript/tsconfig.base.json'), (path) => ts.sys.readFile(path));
  const { options } = ts.parseJsonConfigFileContent(base.config, ts.sys, root);
  const typeRoots = [join(root, 'node_modules/@types')];
  program = ts.createProgram(allModules.map(pathOf), { ...options, typeRoots, noUnusedLocals: false });
}, 300_000);
afterAll(() => project[Symbol.asyncDispose]());

function errorsOf(code: string): readonly string[] {
  const file = program.getSourceFile(pathOf(code));
  return [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)].map(({ messageText }) =>
    ts.flattenDiagnosticMessageText(messageText, '\n'),
  );
}

it('each placeholder has a type that exists', { timeout: 300_000 }, () => {
  expect(errorsOf(placeholders)).toEqual([]);
});

it.each(openingExamples)('the examples at the start of $page compile', ({ modules }) => {
  expect(modules.flatMap(errorsOf)).toEqual([]);
});

it.each(importsOfPages)('$page imports only what the packages export', ({ modules }) => {
  expect(modules.flatMap(errorsOf)).toEqual([]);
});

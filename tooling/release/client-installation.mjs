// Installs the packed client with TCP as a product does, and checks its size, its modules and its types.
import { mkdirSync, readdirSync, statSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { compiler } from '../checks/checks.mjs';
import { capture, root, succeed } from '../workspace/process.mjs';
import { inTemporaryDirectory, write, writeJson } from './files.mjs';

const installedBytesMax = 6_200_000;

/** The packages that install.md lists for the client with TCP. */
const needed = ['client', 'interfaces', 'overload', 'runtime', 'sockets', 'transport-tcp'];

/** The exports have inferred types, which the compiler must be able to name in the product's own declarations. */
const alone = `
import { createClient, DenialError, type Grant } from '@lic/client';
import { hostHere } from '@lic/client/node';
import type { LicError } from '@lic/interfaces';
import { tcp } from '@lic/transport-tcp';

const identity = { user: 'ann', host: 'pc' };
export const client = createClient({ servers: [], transports: [tcp()], vendorKey: '', identity });
export const status = client.status();
export const host = hostHere();
export const fieldsOf = (grant: Grant) => ({ ...grant });
export const denialOf = (error: DenialError) => error.denial;
export const widened = (error: DenialError): LicError => error;
// @ts-expect-error
status.then((report) => report.noSuchField);
`;

const besideCore = `
import type * as client from '@lic/client';
import type * as core from '@lic/core';
import type * as protocol from '@lic/protocol';

type Same<One, Other> = [One, Other] extends [Other, One] ? true : false;
export const same: [
  Same<client.HostFacts, core.HostFacts>,
  Same<client.SeatsTaken, core.SeatsTaken>,
  Same<client.OpenLicenseOptions['vendorKey'], core.VendorKeys>,
  Same<client.DenialError['denial'], protocol.WireDenial>,
  Same<client.ServerConnection['welcome'], protocol.WelcomeMessage>,
  Same<Awaited<ReturnType<client.Client['status']>>, protocol.StatusReport>,
] = [true, true, true, true, true, true];
`;

/** Loads every module, also those that the client loads on demand. */
const loader = `
import { readdirSync } from 'node:fs';
for (const file of readdirSync(new URL('node_modules/@lic/client/dist', import.meta.url), { recursive: true }))
  if (file.endsWith('.js')) await import('./node_modules/@lic/client/dist/' + file);
`;

/**
 * Lists the problems of the installed client.
 *
 * @param {readonly string[]} tarballs The paths of all packed packages.
 * @returns {Promise<string[]>}
 */
export const problemsOfInstalledClient = (tarballs) =>
  inTemporaryDirectory(async (product) => {
    const modules = join(product, 'node_modules');
    /** @param {string} name */
    const tarballsOf = (name) => tarballs.filter((path) => new RegExp(`^lic-${name}-\\d`).test(basename(path)));

    // With an empty cache and no network, npm fails if the client needs any further package.
    const offline = ['--offline', '--no-audit', `--cache=${join(product, 'cache')}`];
    await succeed('npm', ['install', ...offline, `--prefix=${product}`, ...needed.flatMap(tarballsOf)]);
    write(join(product, 'load.mjs'), loader);
    const problems = [
      ...sizeProblems(modules),
      ...(await failuresOf([join(product, 'load.mjs')])),
      ...(await typeErrorsOf(alone, product)),
    ];

    for (const name of ['core', 'protocol']) {
      const directory = join(modules, '@lic', name);
      mkdirSync(directory);
      await succeed('tar', ['-xf', ...tarballsOf(name), '--strip-components=1', '-C', directory]);
    }
    symlinkSync(join(root, 'packages/core/node_modules/zod'), join(modules, 'zod'), 'junction');
    return [...problems, ...(await typeErrorsOf(besideCore, product))];
  });

/** @param {string} directory */
const sizeProblems = (directory) => {
  const bytes = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((path) => statSync(join(directory, path)))
    .filter((entry) => entry.isFile())
    .reduce((sum, { size }) => sum + size, 0);
  return bytes > installedBytesMax ? [`It installs ${bytes} bytes. The limit is ${installedBytesMax}.`] : [];
};

/** Compiles a program as an ES module and as CommonJS. @param {string} program @param {string} directory */
const typeErrorsOf = (program, directory) => {
  const files = ['program.mts', 'program.cts'];
  for (const file of files) write(join(directory, file), program);
  const compilerOptions = {
    strict: true,
    skipLibCheck: false,
    skipDefaultLibCheck: true,
    declaration: true,
    module: 'node16',
    lib: ['es2022'],
    types: ['node'],
    typeRoots: [join(root, 'node_modules/@types')],
  };
  writeJson(join(directory, 'tsconfig.json'), { compilerOptions, files });
  return failuresOf([compiler, '-p', directory]);
};

/** Runs Node, and lists its output if it fails. @param {readonly string[]} args */
const failuresOf = async (args) => {
  const { ok, output } = await capture(process.execPath, args);
  return ok ? [] : [output];
};

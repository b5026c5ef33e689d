import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cached } from '@lic/support/cache';
import { lic } from '@lic/support/lic-process';
import { sh } from '@lic/support/shell';
import { until } from '@lic/support/waiting';

/** The repository's root directory. */
export const repository = join(import.meta.dirname, '../../../..');

/** The shell commands of install.md in the code block of this name. */
export function installCommands(name: string): string {
  const page = readFileSync(join(repository, 'docs/run/install.md'), 'utf8');
  const block = page.split('```').find((text) => text.startsWith(`sh ${name}\n`));
  if (block === undefined) throw new Error(`install.md has no block ${name}`);
  return block.slice(block.indexOf('\n') + 1);
}

/** Bounds a build or an installation on a busy machine, ms. */
export const buildMsMax = 2_400_000;

/**
 * A directory that the first test file fills, and that all others then reuse. It is removed with the command of the
 * global setup.
 */
export async function madeOnce(name: string, make: (directory: string) => Promise<unknown>): Promise<string> {
  const directory = join(lic, '../..', name);
  const outcome = `${directory}.outcome`;
  if (mkdirSync(directory, { recursive: true }) !== undefined) {
    writeFileSync(`${outcome}.draft`, await make(directory).then(() => '', String));
    renameSync(`${outcome}.draft`, outcome);
  }
  const failure = await until(`${name} is made`, async () => readFileSync(outcome, 'utf8'), { boundMs: buildMsMax });
  if (failure !== '') throw new Error(failure);
  return directory;
}

/** A git repository with the files of the working tree, committed or not, and nothing installed or built. */
export function snapshot(): Promise<string> {
  return madeOnce('snapshot', async (directory) => {
    for (const file of (await sh('git ls-files -zco --exclude-standard', repository)).split('\0'))
      if (file !== '' && existsSync(join(repository, file)))
        cpSync(join(repository, file), join(directory, file), { verbatimSymlinks: true });
    await sh(
      'git init -q && git add -Af && git -c user.name=test -c user.email=test@example.com commit -q --no-gpg-sign -m snapshot',
      directory,
    );
  });
}

/** Other tests build the C libraries in the checkout too, so that is where they are compiled, once. */
const compileCLibraries = `node --input-type=module -e "
  import { installedCLibraries } from './tooling/release/c-libraries.mjs';
  import { cPlatforms, missingForCLibraries } from './tooling/release/c-toolchain.mjs';
  if (missingForCLibraries() === '') for (const platform of cPlatforms) await installedCLibraries(platform);"`;

/** A fresh clone in which `npm run release` has run. It shares the checkout's built C libraries. */
export function builtClone(): Promise<string> {
  return madeOnce('clone', async (directory) => {
    await sh(compileCLibraries, repository);
    const script = `git clone -q '${await snapshot()}' . && mkdir node_modules
      libraries='${repository}/node_modules/.c-libraries'
      [ ! -e "$libraries" ] || ln -s "$libraries" node_modules
      ssh-keygen -q -t ed25519 -N '' -f ../releaser
      WINEPREFIX=$PWD.wine LIC_RELEASE_KEY=../releaser npm run release`;
    await sh(script, directory);
  });
}

/** The directory that `npm run release` fills. `LIC_RELEASE` names one that exists already. */
export async function releaseDirectory(): Promise<string> {
  return process.env.LIC_RELEASE ?? join(await builtClone(), 'release');
}

/** The reason for skipping the tests of a file that a release leaves out without its tools. Empty if it is there. */
export async function missingInRelease(name: string): Promise<string> {
  return existsSync(join(await releaseDirectory(), name))
    ? ''
    : `needs the tools for ${name}: see docs/reference/release-files.md`;
}

/** The kinds of package, by their extensions and their npm scripts. */
export const packageFormats = ['deb', 'rpm'] as const;
export type PackageFormat = (typeof packageFormats)[number];

/** `LIC_DEB` and `LIC_RPM` name packages that exist already. */
const suppliedPackage = (format: PackageFormat) => process.env[`LIC_${format.toUpperCase()}`];

/** The release's package, which has the pinned Node. */
export async function releasedPackage(format: PackageFormat): Promise<string> {
  return suppliedPackage(format) ?? (await sh(`realpath -e lic*.${format}`, await releaseDirectory())).trim();
}

/** The package that `npm run deb` or `npm run rpm` makes. */
export async function builtPackage(format: PackageFormat): Promise<string> {
  const supplied = suppliedPackage(format);
  if (supplied !== undefined) return supplied;
  const directory = await madeOnce(format, (path) => sh(`npm run ${format} -- '${path}'`, repository));
  return join(directory, ...readdirSync(directory));
}

/** The package that `npm run deb` or `npm run rpm` makes at a commit of the history. It is kept in the cache. */
export async function packageOfCommit(format: PackageFormat, commit: string): Promise<string> {
  const file = `lic.${format}`;
  const script = `npm run ${format} -- out && mv out/*.${format} ${file}`;
  // The package contains the Node that builds it.
  const entry = await cached(`${format}-${commit.slice(0, 7)}`, [commit, script, process.version], async (empty) => {
    const extract = `git -C '${repository}' archive ${commit} | tar -x`;
    const tree = await madeOnce(`${format}-${commit}`, (directory) => sh(`${extract} && ${script}`, directory));
    cpSync(join(tree, file), join(empty, file));
  });
  return join(entry, file);
}

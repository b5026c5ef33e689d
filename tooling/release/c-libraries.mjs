// Cross-compiles the C libraries of a release. Build directories are kept, so a second call compiles only what has changed.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { zig } from '../ci/conda-programs.mjs';
import { root, StepError, succeed } from '../process.mjs';
import { cDependencies, cSourceArchives, missingCSources } from './c-dependencies.mjs';

/** zig's target for each platform, with the oldest supported glibc or macOS. @type {Record<string, string>} */
const targets = {
  'linux-x64': 'x86_64-linux-gnu.2.17',
  'linux-arm64': 'aarch64-linux-gnu.2.17',
  'windows-x64': 'x86_64-windows-gnu',
  'macos-arm64': 'aarch64-macos.11.0',
  'macos-x64': 'x86_64-macos.11.0',
};

export const cPlatforms = Object.keys(targets);

const sources = join(root, 'clients/c');
const toolchain = join(sources, 'cmake/zig.cmake');
const cache = join(root, 'node_modules/.cache/lic-c-libraries');

/** @param {string | Buffer} content */
const sha256Of = (content) => createHash('sha256').update(content).digest('hex');

/** @param {readonly (string | Buffer)[]} contents */
const keyOf = async (contents) => sha256Of([...contents, await succeed(zig.path, ['version'])].join('\n')).slice(0, 12);

/** Says what the build lacks. Empty if it can run. */
export const missingForCLibraries = () => {
  if (process.platform !== 'linux') return 'needs Linux';
  const commands = ['cmake', 'ninja', 'flock', 'llvm-ar', 'llvm-objcopy', 'x86_64-w64-mingw32-ld'];
  const absent = commands.filter((command) => spawnSync(command, ['--version']).status !== 0);
  const remedy = 'apt install cmake ninja-build llvm binutils-mingw-w64-x86-64';
  return absent.length > 0 ? `needs ${absent.join(', ')}: ${remedy}` : zig.missing() || missingCSources();
};

/** Runs a command while no other process works in the directory. @param {string} directory @param {...string} command */
const exclusively = (directory, ...command) => {
  mkdirSync(directory, { recursive: true });
  return succeed('flock', [directory, ...command]);
};

/** Checks and unpacks a dependency's archive. Resolves to the directory. @param {(typeof cDependencies)[number]} dependency */
export const unpackCDependency = async ({ name, file, sha256 }) => {
  const path = join(cSourceArchives, file);
  const found = sha256Of(readFileSync(path));
  if (found !== sha256) throw new StepError(`The SHA-256 of ${path} is ${found}, but must be ${sha256}.`);
  const directory = join(cache, `${name}-${sha256.slice(0, 12)}`);
  const script = 'cd "$1"; [ -e .unpacked ] || tar -xf "$2" --strip-components=1 --no-same-owner; touch .unpacked';
  await exclusively(directory, 'sh', '-ec', script, 'sh', directory, path);
  return directory;
};

/** The options that make CMake use Mbed TLS and libsodium. */
export const cDependencyOptions = () =>
  Promise.all(
    cDependencies.map(async (each) => `-DLIC_${each.name.toUpperCase()}_SOURCE=${await unpackCDependency(each)}`),
  );

/**
 * Resolves to the build directory.
 *
 * @param {string} platform
 * @param {readonly string[]} [programs] Test programs to build too, from the same objects, into its `tests`.
 */
export const buildCLibraries = async (platform, programs = []) => {
  const options = [
    ...['-S', sources, '--preset=release', '-DCMAKE_INSTALL_DOCDIR=.', ...(await cDependencyOptions())],
    ...[`-DCMAKE_TOOLCHAIN_FILE=${toolchain}`, `-DZIG=${zig.path}`, `-DZIG_TARGET=${targets[platform]}`],
  ];
  // CMake would not notice a change of these.
  const build = join(cache, `${platform}-${await keyOf([...options, readFileSync(toolchain)])}`);
  await exclusively(build, 'cmake', '-B', build, ...options);
  await exclusively(build, 'ninja', '-C', build, `-j${availableParallelism()}`, 'lic_libraries', ...programs);
  return build;
};

/** The content of all that the installed files depend on. */
const inputs = () => {
  const inside = (/** @type {string} */ directory) =>
    readdirSync(join(sources, directory), { recursive: true, encoding: 'utf8' }).map((name) => join(directory, name));
  const paths = [...readdirSync(sources), ...['cmake', 'include', 'src'].flatMap(inside)].map((name) =>
    join(sources, name),
  );
  const files = [...paths.toSorted(), import.meta.filename].filter((path) => statSync(path).isFile());
  return [...files.map((path) => readFileSync(path)), ...cDependencies.map(({ sha256 }) => sha256)];
};

/** Resolves to a directory with the installed libraries. Clones with the same sources can share it. @param {string} platform */
export const installedCLibraries = async (platform) => {
  const prefix = join(root, 'node_modules/.c-libraries', `${platform}-${await keyOf(inputs())}`);
  if (existsSync(prefix)) return prefix;
  const build = await buildCLibraries(platform);
  const script = '[ -e "$2" ] || { cmake --install "$1" --prefix "$2.new" && mv "$2.new" "$2"; }';
  await exclusively(dirname(prefix), 'flock', build, 'sh', '-c', script, 'sh', build, prefix);
  return prefix;
};

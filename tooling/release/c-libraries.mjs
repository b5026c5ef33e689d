// Cross-compiles the C libraries of a release. Build directories are kept, so a second call compiles only what has changed.
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { zig } from '../ci/conda-programs.mjs';
import { root } from '../workspace/process.mjs';
import { cBuilds, exclusively, keyOf, zigTargets } from './c-toolchain.mjs';
import { builtOpenssl, opensslKey } from './openssl.mjs';

const sources = join(root, 'clients/c');
const toolchain = join(sources, 'cmake/zig.cmake');

/** The options that make CMake bundle this OpenSSL, and never the machine's. @param {string} prefix */
const opensslOptions = (prefix) => [
  ...['-DLIC_BUNDLE_OPENSSL=ON', `-DOPENSSL_ROOT_DIR=${prefix}`, `-DOPENSSL_INCLUDE_DIR=${prefix}/include`],
  ...[`-DOPENSSL_SSL_LIBRARY=${prefix}/lib/libssl.a`, `-DOPENSSL_CRYPTO_LIBRARY=${prefix}/lib/libcrypto.a`],
];

/**
 * Resolves to the build directory.
 *
 * @param {string} platform
 * @param {readonly string[]} [programs] Test programs to build too, from the same objects, into its `tests`.
 */
export const buildCLibraries = async (platform, programs = []) => {
  const options = [
    ...['-S', sources, '--preset=release', '-DCMAKE_INSTALL_DOCDIR=.', ...opensslOptions(await builtOpenssl(platform))],
    ...[`-DCMAKE_TOOLCHAIN_FILE=${toolchain}`, `-DZIG=${zig.path}`, `-DZIG_TARGET=${zigTargets[platform]}`],
  ];
  // CMake would not notice a change of these.
  const build = join(cBuilds, `${platform}-${await keyOf([...options, readFileSync(toolchain)])}`);
  await exclusively(build, 'cmake', '-B', build, ...options);
  await exclusively(build, 'ninja', '-C', build, `-j${availableParallelism()}`, 'lic_libraries', ...programs);
  return build;
};

/** The content of the sources that the installed files depend on. */
const inputs = () => {
  const inside = (/** @type {string} */ directory) =>
    readdirSync(join(sources, directory), { recursive: true, encoding: 'utf8' }).map((name) => join(directory, name));
  const paths = [...readdirSync(sources), ...['cmake', 'include', 'src'].flatMap(inside)].map((name) =>
    join(sources, name),
  );
  const files = [...paths.toSorted(), import.meta.filename].filter((path) => statSync(path).isFile());
  return files.map((path) => readFileSync(path));
};

/** Resolves to a directory with the installed libraries. Clones with the same sources can share it. @param {string} platform */
export const installedCLibraries = async (platform) => {
  const key = await keyOf([...inputs(), await opensslKey(platform)]);
  const prefix = join(root, 'node_modules/.c-libraries', `${platform}-${key}`);
  if (existsSync(prefix)) return prefix;
  const build = await buildCLibraries(platform);
  const script = '[ -e "$2" ] || { cmake --install "$1" --prefix "$2.new" && mv "$2.new" "$2"; }';
  await exclusively(dirname(prefix), 'flock', build, 'sh', '-c', script, 'sh', build, prefix);
  return prefix;
};

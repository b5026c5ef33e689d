// Builds the static OpenSSL of the released C libraries from its unmodified sources, in some minutes for each platform.
// `node tooling/release/openssl.mjs [PLATFORM...]` fills the cache in advance. MAKEFLAGS=-j1 limits it to one CPU.
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { ensureEntry, entryPath } from '../ci/cache.mjs';
import { zig } from '../ci/conda-programs.mjs';
import { StepError } from '../workspace/process.mjs';
import { opensslSource } from './c-dependencies.mjs';
import { cBuilds, cPlatforms, exclusively, keyOf, missingForCLibraries, zigTargets } from './c-toolchain.mjs';

/** A TLS 1.3 client on buffers needs none of these. Without the first line, OpenSSL can load no code or configuration. */
const disabled = `shared module dso engine legacy autoload-config stdio winstore
  apps tests docs makedepend asm async autoerrinit atexit err filenames deprecated ui-console thread-pool secure-memory
  sock dgram http quic dtls tls1 tls1_1 tls1_2 tls1-method tls1_1-method tls1_2-method ssl-trace psk srp srtp nextprotoneg
  comp cmp cms ct ocsp ts rfc3779 multiblock integrity-only-ciphers tls-deprecated-ec
  argon2 aria bf blake2 camellia cast cmac des dh dsa ec2m gost idea md4 mdc2 ml-dsa ml-kem ocb rc2 rc4 rmd160
  scrypt seed siphash siv slh-dsa sm2 sm3 sm4 whirlpool`.split(/\s+/);

const unixFlags = ['-fPIC', '-fvisibility=hidden', '-ffunction-sections', '-fdata-sections'];
// Without the definition, OpenSSL refuses /dev/urandom where a sandbox forbids getrandom.
const linuxFlags = [...unixFlags, '-fstack-protector-strong', '-DOPENSSL_RAND_SEED_DEVRANDOM_SHM_ID=-1'];
// zig lacks the headers of CommonCrypto, so the seed comes from /dev/urandom.
const macosFlags = [...unixFlags, '-DOPENSSL_NO_APPLE_CRYPTO_RANDOM'];
const windowsFlags = [
  // Otherwise variables get global .refptr symbols, which the linker would merge with those of a program's OpenSSL.
  '-fno-auto-import',
  // The static library has to work with both C runtimes of MinGW.
  '-D__USE_MINGW_ANSI_STDIO=1',
  // As in OpenSSL's builds for OneCore: it shows no dialog, and so needs no USER32.dll.
  '-DOPENSSL_SYS_WIN_CORE',
];

/** OpenSSL's name for each platform, and the compiler's flags. @type {Record<string, readonly string[]>} */
const targets = {
  'linux-x64': ['linux-x86_64', ...linuxFlags],
  'linux-arm64': ['linux-aarch64', ...linuxFlags],
  'windows-x64': ['mingw64', ...windowsFlags],
  'macos-arm64': ['darwin64-arm64', ...macosFlags],
  'macos-x64': ['darwin64-x86_64', ...macosFlags],
};

/** The arguments of OpenSSL's `Configure`. @param {string} platform */
const configurationOf = (platform) => {
  const [target, ...flags] = targets[platform] ?? [];
  if (target === undefined) throw new StepError(`No platform "${platform}": there are ${cPlatforms.join(', ')}.`);
  return [
    ...[target, '--prefix=/nonexistent', '--openssldir=/nonexistent', '--libdir=lib'],
    ...[`CC=zig cc -target ${zigTargets[platform]}`, 'AR=llvm-ar', 'RANLIB=llvm-ranlib'],
    `CFLAGS=-Os -g0 -fno-sanitize=undefined ${flags.join(' ')}`,
    ...disabled.map((feature) => `no-${feature}`),
  ];
};

/** Unpacks OpenSSL's archive, and checks that it has the version in its name. Resolves to the directory. */
export const unpackedOpenssl = async () => {
  const { path, version, sha256 } = opensslSource();
  const directory = join(cBuilds, `openssl-${sha256.slice(0, 12)}`);
  const script = 'cd "$1"; [ -e .unpacked ] || tar -xf "$2" --strip-components=1 --no-same-owner; touch .unpacked';
  await exclusively(directory, 'sh', '-ec', script, 'sh', directory, path);
  const file = join(directory, 'VERSION.dat');
  const numbers = existsSync(file) ? readFileSync(file, 'utf8').match(/(?<=^(?:MAJOR|MINOR|PATCH)=)\d+/gm) : null;
  if (numbers?.join('.') !== version) throw new StepError(`${path} does not contain OpenSSL ${version}.`);
  return directory;
};

/** The cache key of a platform's OpenSSL. @param {string} platform */
export const opensslKey = (platform) => {
  const { version, sha256 } = opensslSource();
  return keyOf([version, sha256, buildScript, ...configurationOf(platform)]);
};

/** The result appears by a rename, so an interrupted build leaves nothing that a later one would use. */
const buildScript = `result=$1 build=$2; shift 2
  [ ! -e "$result" ] || exit 0
  rm -rf "$build" "$result.new"; mkdir "$build"; cd "$build"
  perl "$@"
  make -s build_libs
  make -s install_dev DESTDIR=stage
  mv stage/nonexistent "$result.new"; mv "$result.new" "$result"
  rm -rf "$build"`;

/** Resolves to a directory in the cache with OpenSSL's `include` and `lib`. @param {string} platform */
export const builtOpenssl = async (platform) => {
  const key = await opensslKey(platform);
  return ensureEntry(entryPath(`openssl-${platform}`, [key]), async (directory) =>
    cpSync(await compile(platform, key), directory, { recursive: true }),
  );
};

/** Builds under a lock, so that the tests of one checkout share a build. @param {string} platform @param {string} key */
const compile = async (platform, key) => {
  const build = join(cBuilds, `openssl-${platform}-${key}`);
  const prefix = join(`${build}-result`, 'prefix');
  const configure = [relative(build, join(await unpackedOpenssl(), 'Configure')), ...configurationOf(platform)];
  // OpenSSL's build reads many variables, such as CPPFLAGS, which the cache key would miss.
  const environment = [
    `PATH=${dirname(zig.path)}:${process.env.PATH}`,
    `MAKEFLAGS=${/-j\d+/.exec(process.env.MAKEFLAGS ?? '')?.[0] ?? `-j${availableParallelism()}`}`,
    `ZIG_GLOBAL_CACHE_DIR=${join(build, 'zig-cache')}`,
    'SOURCE_DATE_EPOCH=0',
  ];
  const command = ['sh', '-ec', buildScript, 'sh', prefix, build, ...configure];
  await exclusively(dirname(prefix), 'env', '-i', ...environment, ...command);
  return prefix;
};

/**
 * Fills the cache before tests start, whose timeouts and servers a build would disturb. Prints a failure, and resolves
 * to whether there was none.
 *
 * @param {readonly string[]} [platforms]
 */
export const prebuildOpenssl = async (platforms = cPlatforms) => {
  try {
    const missing = missingForCLibraries();
    if (missing !== '') throw new StepError(`Building OpenSSL ${missing}`);
    for (const platform of platforms) {
      console.log(`Building OpenSSL ${opensslSource().version} for ${platform}, unless it is cached`);
      await builtOpenssl(platform);
    }
    return true;
  } catch (error) {
    if (!(error instanceof StepError)) throw error;
    console.error(error.message);
    return false;
  }
};

if (process.argv[1] === import.meta.filename) {
  const named = process.argv.slice(2);
  process.exitCode = (await prebuildOpenssl(named.length > 0 ? named : cPlatforms)) ? 0 : 1;
}

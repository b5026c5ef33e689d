// Lists the third-party code in the published packages, the C libraries and the executables, as a software bill of
// materials (CycloneDX 1.6), and the license texts of packages.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { commandDirectory, serverDirectory } from '../bundling/bundle-command.mjs';
import { manifestOf, packageDirectories, publishedDirectories, withDependencies } from '../workspace/packages.mjs';
import { root } from '../workspace/process.mjs';
import { missingCSources, opensslSource, windowsRuntime } from './c-dependencies.mjs';
import { missingForServiceHost, serviceHostRuntime } from './service-host.mjs';

/** @typedef {{ name: string; version: string; license?: string; directory: string }} Component */

/**
 * The third-party dependencies of the packages in these directories, sorted by name. Those of `@lic/server` include
 * those of its bundled command.
 *
 * @param {readonly string[]} directories
 * @returns {Component[]}
 */
export const componentsOf = (directories) => {
  const own = packageDirectories();
  return withDependencies(directories.includes(serverDirectory) ? [...directories, commandDirectory] : directories)
    .filter((directory) => !own.includes(directory))
    .map((directory) => ({ ...manifestOf(directory), directory }))
    .sort((one, other) => one.name.localeCompare(other.name));
};

/** The license texts of packages, as one text. @param {readonly Component[]} components */
export const noticesOf = (components) => {
  const sections = components.map(({ name, version, license, directory }) => {
    const files = readdirSync(directory).filter((file) => /^((un)?licen[cs]e|notice|copying)/i.test(file));
    const texts = files.map((file) => readFileSync(join(directory, file), 'utf8').trim());
    return [`== ${name} ${version} (${license ?? 'see the text'})`, ...texts].join('\n\n');
  });
  return `This software contains code of the following projects.\n\n${sections.join('\n\n')}\n`;
};

/** What the compiler links into the C libraries automatically. */
const compilerRuntimes = [
  { name: 'zig-compiler-rt', version: '0.15.2', license: 'MIT', container: 'the C libraries' },
  { ...windowsRuntime, container: 'the C libraries for Windows' },
];

/**
 * `npm run sbom -- FILE`.
 *
 * @param {string} [file]
 * @param {readonly Omit<import('./node-builds.mjs').NodeBuild, 'path' | 'licenseText' | 'run'>[]} [nodes] The Node of
 * each executable in the release.
 */
export const writeSbom = (file = 'lic.cdx.json', nodes = []) => {
  const noOpenssl = missingCSources();
  if (noOpenssl !== '') console.error(`The bill lacks the OpenSSL of the C libraries: that ${noOpenssl}`);
  const hasServiceHost = nodes.some(({ platform }) => platform === 'win32') && missingForServiceHost() === '';
  const components = [
    ...componentsOf(publishedDirectories()).map((component) =>
      entryOf('library', `pkg:npm/${component.name.replace('@', '%40')}@${component.version}`, component),
    ),
    ...(noOpenssl === '' ? [opensslSource()] : []).map((library) => ({
      ...entryOf('library', `pkg:generic/${library.name}@${library.version}`, library),
      ...provenanceOf(library, 'the C libraries'),
    })),
    ...compilerRuntimes.map(({ container, ...runtime }) => ({
      ...entryOf('library', `pkg:generic/${runtime.name}@${runtime.version}`, runtime),
      ...provenanceOf({ origin: 'conda-forge package zig' }, container),
    })),
    // The qualifier keeps the reference unique if zig has the same version.
    ...(hasServiceHost ? [serviceHostRuntime()] : []).map((runtime) => ({
      ...entryOf('library', `pkg:generic/${runtime.name}@${runtime.version}?compiler=gcc`, runtime),
      ...provenanceOf({ origin: 'the MinGW-w64 of the build machine' }, 'lic-service-host.exe'),
    })),
    ...nodes.map(({ version, arch, platform, ...node }) => ({
      ...entryOf('platform', `pkg:generic/node@${version}?arch=${arch}&os=${platform}`, {
        name: 'node',
        version,
        license: 'MIT',
      }),
      ...provenanceOf(node, platform === 'win32' ? 'lic.exe' : 'lic'),
    })),
  ];
  const sbom = {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: { type: 'application', name: 'lic', version: manifestOf(root).version } },
    components,
  };
  writeFileSync(file, `${JSON.stringify(sbom, null, 2)}\n`);
  console.log(`Wrote ${components.length} packages to ${file}`);
  return 0;
};

/** @param {string} type @param {string} purl @param {Omit<Component, 'directory'>} component */
const entryOf = (type, purl, { name, version, license }) => ({
  type,
  'bom-ref': purl,
  name,
  version,
  purl,
  ...(license === undefined ? {} : { licenses: [{ expression: license }] }),
});

/** For code that the lockfile does not pin. @param {{ sha256?: string; origin: string }} code @param {string} container */
const provenanceOf = ({ sha256, origin }, container) => ({
  ...(sha256 === undefined ? {} : { hashes: [{ alg: 'SHA-256', content: sha256 }] }),
  properties: [
    { name: 'lic:origin', value: origin },
    { name: 'lic:contained-in', value: container },
  ],
});

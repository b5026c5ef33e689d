// Lists the third-party dependencies of the published packages, as a software bill of materials (CycloneDX 1.6) and
// with their license texts.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { manifestOf, packageFolders, publishedFolders, withDependencies } from './packages.mjs';
import { root } from './process.mjs';

/** @typedef {{ name: string; version: string; license?: string; folder: string }} Component */

/**
 * The third-party dependencies of the packages in these folders, sorted by name.
 *
 * @param {readonly string[]} folders
 * @returns {Component[]}
 */
export const componentsOf = (folders) => {
  const own = packageFolders();
  return withDependencies(folders)
    .filter((folder) => !own.includes(folder))
    .map((folder) => ({ ...manifestOf(folder), folder }))
    .sort((one, other) => one.name.localeCompare(other.name));
};

/** The license texts of packages, as one text. @param {readonly Component[]} components */
export const noticesOf = (components) => {
  const sections = components.map(({ name, version, license, folder }) => {
    const files = readdirSync(folder).filter((file) => /^(licen[cs]e|notice|copying)/i.test(file));
    const texts = files.map((file) => readFileSync(join(folder, file), 'utf8').trim());
    return [`== ${name} ${version} (${license ?? 'see the text'})`, ...texts].join('\n\n');
  });
  return `This software contains code of the following projects.\n\n${sections.join('\n\n')}\n`;
};

/** `npm run sbom -- FILE`. @param {string} [file] @param {{ node?: string }} [contained] The version of Node, where that is shipped, too. */
export const writeSbom = (file = 'lic.cdx.json', { node } = {}) => {
  const components = componentsOf(publishedFolders()).map((component) =>
    entryOf('library', `npm/${component.name.replace('@', '%40')}`, component),
  );
  if (node !== undefined)
    components.push(entryOf('platform', 'generic/node', { name: 'node', version: node, license: 'MIT' }));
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

/** @param {string} type @param {string} id The package URL's type and name. @param {Omit<Component, 'folder'>} component */
const entryOf = (type, id, { name, version, license }) => {
  const purl = `pkg:${id}@${version}`;
  return {
    type,
    'bom-ref': purl,
    name,
    version,
    purl,
    ...(license === undefined ? {} : { licenses: [{ expression: license }] }),
  };
};

// Builds the site. `commands.mjs` installs the generator first.
import { cpSync, readFileSync, rmSync } from 'node:fs';
import { join, posix } from 'node:path';
import { build } from 'vitepress';
import { writeJson } from '../release/files.mjs';
import { root, StepError } from '../workspace/process.mjs';
import { modulePages, writeApi } from './api.mjs';
import { deadLinks } from './dead-links.mjs';
import { sidebarOf, stagePages } from './pages.mjs';
import { api, generator, site, staged } from './paths.mjs';
import { writeSourcePages } from './source-pages.mjs';

const dist = join(generator, 'dist');
const apiDirectory = join(dist, 'api');

/** The sidebars by the path that they apply to: one for the manual, and one for each import path of the API. */
const sidebars = () => {
  /** @param {string} file @param {string} directory */
  const from = (file, directory) => sidebarOf(readFileSync(file, 'utf8'), directory);
  const modules = modulePages.map(({ name }) => ({ text: name, link: `/${api}/${name}/` }));
  const imports = { text: 'JavaScript API', link: `/${api}`, items: modules };
  const ofModules = modulePages.map(({ name, page }) => [
    `/${api}/${name}/`,
    [imports, ...from(join(apiDirectory, page), posix.join(api, name))],
  ]);
  return { '/': from(join(root, 'docs/README.md'), 'docs'), ...Object.fromEntries(ofModules) };
};

try {
  rmSync(dist, { recursive: true, force: true });
  await writeApi(apiDirectory, join(dist, 'entry-points'));
  const sources = stagePages(apiDirectory, modulePages);
  writeJson(join(staged, 'sidebars.json'), sidebars());
  await build(generator);
  cpSync(join(generator, 'static'), site, { recursive: true });
  cpSync(join(root, 'LICENSE'), join(site, 'LICENSE'));
  writeSourcePages(sources);
  const dead = deadLinks(site);
  if (dead.length > 0) throw new StepError(`The site has dead links:\n${dead.join('\n')}`);
} catch (error) {
  console.error(error instanceof StepError ? error.message : error);
  process.exitCode = 1;
}

// Every tool in the cache, by name. `node tooling/ci/tools.mjs NAME...` installs only the named ones.
import { opensslArchive } from '../release/c-dependencies.mjs';
import * as condaPrograms from './conda-programs.mjs';
import * as debianPrograms from './debian-programs.mjs';
import { verdaccio } from './local-registry.mjs';
import { pinnedNode } from './newest-node.mjs';
import { otherRuntimes } from './other-runtimes.mjs';
import * as packageManagers from './package-managers.mjs';
import { windowsNode } from './windows-node.mjs';

const tools = Object.values({
  ...condaPrograms,
  ...debianPrograms,
  ...packageManagers,
  pinnedNode,
  windowsNode,
  otherRuntimes,
  verdaccio,
  opensslArchive,
});

/** Tests outside `tooling` reach this through `@lic/support/cache`. @param {string} name */
export const toolNamed = (name) => {
  const tool = tools.find((one) => one.name === name);
  if (tool === undefined) throw new Error(`No tool "${name}": there are ${tools.map((one) => one.name).join(', ')}.`);
  return tool;
};

/** @param {readonly string[]} names */
const install = async (names) => {
  for (const tool of names.map(toolNamed)) if (!(await tool.install())) process.exitCode = 1;
};

// `require` can't load a module that has a top-level `await`, or imports one that has.
if (process.argv[1] === import.meta.filename) void install(process.argv.slice(2));

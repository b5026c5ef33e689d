// `npm run mutate`: plants one fault at a time, and lists those that the package's short tests don't catch.
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { inTemporaryDirectory } from '../release/files.mjs';
import { packageDirectories } from '../workspace/packages.mjs';
import { root, StepError, succeed } from '../workspace/process.mjs';
import { mutantsOf, withSwitches } from './mutants.mjs';
import { sweep } from './sweep.mjs';

/** @param {string} path */
const fromRoot = (path) => relative(root, resolve(process.env.INIT_CWD ?? '.', path)) || '.';

/** The numbers of the lines that a diff without context adds. @param {string} diff */
export const changedLines = (diff) => {
  const hunks = [...diff.matchAll(/^@@ \S+ \+(\d+)(?:,(\d+))? @@/gm)];
  const lines = hunks.flatMap(([, first = 0, count = 1]) => Array.from({ length: +count }, (_, at) => +first + at));
  return new Set(lines);
};

/** @param {readonly string[]} paths @param {string} [since] @returns {Promise<import('./sweep.mjs').Site[]>} */
const findSites = async (paths, since) => {
  const filesOf = async (/** @type {string[]} */ ...args) =>
    (await succeed('git', [...args, '--', ...paths])).split('\n');
  const untracked = await filesOf('ls-files', '--others', '--exclude-standard');
  const tracked = await (since ? filesOf('diff', '--name-only', since) : filesOf('ls-files'));
  const sites = [];
  for (const file of [...tracked, ...untracked].filter((path) => existsSync(join(root, path)))) {
    if (!/^(packages|apps)\/.*\/src\/.*\.ts$/.test(file) || /\.test\.|\/testing\//.test(file)) continue;
    const text = readFileSync(join(root, file), 'utf8');
    const diff = since && tracked.includes(file) && (await succeed('git', ['diff', '-U0', since, '--', file]));
    const lines = diff ? changedLines(diff) : undefined;
    for (const mutant of mutantsOf(text)) if (lines?.has(mutant.line) ?? true) sites.push({ ...mutant, file, text });
  }
  return sites.map((site, id) => ({ ...site, id }));
};

/** Copies the repository, with a switch at each site. @param {string} copy @param {readonly import('./sweep.mjs').Site[]} sites */
const makeCopy = async (copy, sites) => {
  const files = (await succeed('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'])).split('\0');
  for (const file of files) if (file !== '' && existsSync(join(root, file))) cpSync(join(root, file), join(copy, file));
  await succeed('pnpm', ['--dir', copy, 'install', '--frozen-lockfile', '--prefer-offline']);
  for (const [file, text] of new Map(sites.map((site) => [site.file, site.text]))) {
    const own = sites.filter((site) => site.file === file);
    writeFileSync(join(copy, file), withSwitches(text, own));
  }
};

/** Resolves to 1 if a fault has survived. @param {string[]} args */
export const mutate = async (args) => {
  /** Removes an option from the arguments, and returns its value. @param {string} name */
  const take = (name) => (args.slice(0, -1).includes(name) ? args.splice(args.indexOf(name), 2)[1] : undefined);
  const [since, tests] = [take('--since'), take('--tests')];
  if ((args.length === 0 && since === undefined) || args.some((path) => path.startsWith('-')))
    throw new StepError('Usage: npm run mutate -- [PATH...] [--since REV] [--tests PACKAGE_DIRECTORY]');
  const sites = await findSites(args.map(fromRoot), since);
  if (sites.length === 0) throw new StepError('No fault can be planted there. Name sources in packages or apps.');
  const counts = { caught: 0, 'timed out': 0, survived: 0, 'not reached': 0 };
  const summary = () => `${sites.length} faults:${Object.entries(counts).map(([name, count]) => ` ${count} ${name}`)}`;
  /** @type {Parameters<typeof sweep>[3]} */
  const report = ({ file, line, original, replacement }, verdict) => {
    counts[verdict] += 1;
    const [from, to] = [original, replacement].map((code) => code.replaceAll(/\s+/g, ' ').slice(0, 70));
    if (['survived', 'not reached'].includes(verdict)) console.log(`${file}:${line}: ${verdict}: ${from} → ${to}`);
  };
  console.error(`Planting ${sites.length} faults. If you interrupt this, the same command resumes it.`);
  const progress = setInterval(() => console.error(`So far, of ${summary()}`), 30_000);
  await inTemporaryDirectory(async (parent) => {
    const copy = join(parent, 'copy');
    await makeCopy(copy, sites);
    for (const directory of (tests === undefined ? packageDirectories() : [tests]).map(fromRoot)) {
      const own = sites.filter(({ file }) => tests !== undefined || file.startsWith(`${directory}/`));
      if (own.length > 0) await sweep(copy, directory, own, report);
    }
  }).finally(() => clearInterval(progress));
  const caught = counts.caught + counts['timed out'];
  console.log(`The tests catch ${Math.floor((100 * caught) / sites.length)} % of ${summary()}`);
  return caught === sites.length ? 0 : 1;
};

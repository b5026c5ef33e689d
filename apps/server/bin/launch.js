// Runs the bundled command from V8's code cache, for `lic.js` and for `main` of this package.

const fs = require('node:fs');
const { join } = require('node:path');
const { Script } = require('node:vm');

const folder = join(__dirname, '../dist/command');
const filename = join(folder, 'lic.cjs');

/** @typedef {{ start(plugIns?: object): Promise<void>; preload(): Promise<void> }} Command */

/** @param {object} [plugIns] */
async function launch(plugIns) {
  if (!fs.existsSync(filename)) {
    process.stderr.write('lic: not built yet: npm run build\n');
    process.exitCode = 2;
    return;
  }
  const source = fs.readFileSync(filename, 'latin1');
  // V8 would accept the cache of any source of the same length, so the name has the hash from the script's first line.
  const hash = source.slice('// '.length, source.indexOf('\n'));
  const cachePath = join(folder, `${hash}-${process.version}-${process.arch}.cache`);
  const cachedData = attempt(() => fs.readFileSync(cachePath));
  const script = new Script(source, { filename, cachedData });
  const bundle = /** @type {{ exports: Command }} */ ({});
  script.runInThisContext()(bundle, require);
  if (cachedData === undefined && canCache()) {
    await bundle.exports.preload();
    writeCache(cachePath, script.createCachedData());
  }
  // With `await`, this function would keep the bytes of the cache for as long as a server runs.
  return bundle.exports.start(plugIns);
}

/** A cache fits only the V8 flags that it was made with, so a start with flags writes none. */
function canCache() {
  if (process.execArgv.length > 0 || process.env.NODE_OPTIONS) return false;
  try {
    fs.accessSync(folder, fs.constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** The file appears whole or not at all, because V8 trusts it. @param {string} path @param {Buffer} bytes */
function writeCache(path, bytes) {
  const draft = `${path}.${require('node:crypto').randomUUID()}`;
  attempt(() => {
    fs.writeFileSync(draft, bytes, { mode: 0o644, flush: true });
    fs.renameSync(draft, path);
  });
  attempt(() => fs.rmSync(draft, { force: true }));
}

/** The command works without a cache, so errors are ignored. @template Value @param {() => Value} work */
function attempt(work) {
  try {
    return work();
  } catch {
    return undefined;
  }
}

exports.launch = launch;

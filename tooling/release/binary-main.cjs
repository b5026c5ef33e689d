// The main script of the single executable. It works like apps/server/bin/lic.js, but the bundled command and its code
// cache are assets.

// Without a listener, SIGUSR1 opens Node's debugger.
process.on('SIGUSR1', () => {});
// A reload may come before a server is loaded, and SIGHUP would end it. The server reads its configuration later anyway.
if (process.argv[2] === 'serve') process.on('SIGHUP', () => {});

const { getRawAsset } = require('node:sea');
const { Script } = require('node:vm');

/** @param {string} name */
const asset = (name) => Buffer.from(/** @type {ArrayBuffer} */ (getRawAsset(name)));

const bundle = /** @type {{ exports: typeof import('../../apps/command/src/main.ts') }} */ ({});
const script = new Script(asset('script').toString('latin1'), { filename: 'lic.cjs', cachedData: asset('cache') });
/** @type {(module: object, load: typeof require) => void} */ (script.runInThisContext())(bundle, require);
void bundle.exports.start();

// The main script of the single executable. As apps/server/bin/lic.js, but the bundled command and its code cache are assets.
const { getRawAsset } = require('node:sea');
const { Script } = require('node:vm');

/** @param {string} name */
const asset = (name) => Buffer.from(/** @type {ArrayBuffer} */ (getRawAsset(name)));

const bundle = /** @type {{ exports: typeof import('../../apps/server/src/main.ts') }} */ ({});
const script = new Script(asset('script').toString('latin1'), { filename: 'lic.cjs', cachedData: asset('cache') });
script.runInThisContext()(bundle, require);
// Stays if the verb is left unfinished.
process.exitCode = 13;
void bundle.exports.run(process.argv.slice(2)).then((code) => {
  process.exitCode = code;
});

// `node check-repository.mjs URL` fails unless the package.json of the current directory names that repository. A
// registry rejects provenance from any other one. It runs before anything is installed.
import { readFileSync } from 'node:fs';

const [expected = ''] = process.argv.slice(2);
/** @type {{ repository?: string | { url?: string } }} */
const { repository } = JSON.parse(readFileSync('package.json', 'utf8'));
const url = typeof repository === 'string' ? repository : repository?.url;

if (url?.replace(/^git\+/, '').replace(/\.git$/, '') !== expected) {
  const found = url === undefined ? 'has no `repository` field' : `names the repository ${url}`;
  console.error(`Nothing was published, because package.json ${found}. Provenance needs this field:`);
  console.error(`  "repository": { "type": "git", "url": "git+${expected}.git" }`);
  process.exit(1);
}

// Bun and Deno, on which the JavaScript client is tested. They come from their makers' npm packages, because
// conda-forge's Bun is too old.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const specs = ['@oven/bun-linux-x64@1.4.4', '@deno/linux-x64-glibc@2.9.6'];
const prefix = fileURLToPath(new URL('../../node_modules/.other-runtimes', import.meta.url));

/** If the installation fails, the tests that need the programs fail later. */
export const installOtherRuntimes = () => {
  console.log('Installing Bun and Deno');
  const args = ['install', '--prefix', prefix, '--ignore-scripts', '--no-audit', '--no-fund', ...specs];
  spawnSync('npm', args, { stdio: 'inherit' });
};

import { npmTool } from './installer.mjs';

/**
 * Bun and Deno, on which the JavaScript client is tested. They come from their makers' npm packages, because
 * conda-forge's Bun is too old.
 */
export const otherRuntimes = npmTool('other-runtimes', ['@oven/bun-linux-x64@1.4.4', '@deno/linux-x64-glibc@2.9.6']);

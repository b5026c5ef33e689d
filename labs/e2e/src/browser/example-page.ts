import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { exitCodeOf, fromChild } from '@lic/support/children';
import type { TriadUnderTest } from '@lic/support/triad-under-test';

const main = fileURLToPath(new URL('../../../../examples/browser-compare/dist/main.js', import.meta.url));

/** The example page's own server, for a triad's WebSocket addresses. */
export interface ServedPage extends AsyncDisposable {
  readonly url: string;
}

/** Starts `examples/browser-compare`, as its README says. Needs the build. */
export async function serveExamplePage(
  triad: TriadUnderTest,
  servers = triad.addresses('ws'),
  port = 0,
): Promise<ServedPage> {
  const child = spawn(process.execPath, [main], {
    env: { ...process.env, PORT: String(port), LIC_VENDOR_KEY: triad.vendorKey, LIC_SERVERS: servers.join() },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const line = String(await fromChild(child, 'the URL', once(createInterface({ input: child.stdout }), 'line')));
  return {
    url: line.slice(line.indexOf('http')),
    async [Symbol.asyncDispose]() {
      child.kill();
      await exitCodeOf(child);
    },
  };
}

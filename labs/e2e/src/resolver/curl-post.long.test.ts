// The C client's example for libcurl, behind silent name servers and with addresses that drop packets.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { cSources, missingForC } from '@lic/support/c-build';
import { inTool } from '@lic/support/cache';
import { missingForNetworkLab } from '@lic/support/network-lab';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type Resolver, ResolverLab } from './resolver-lab.ts';

const newest = inTool('libcurl');

const libraries = [
  { name: "the system's libcurl", flags: [], missingLibrary: '' },
  {
    name: 'the newest libcurl',
    flags: [`-I${newest}/include`, `-L${newest}/lib`, `-Wl,-rpath,${newest}/lib`],
    missingLibrary: existsSync(newest) ? '' : 'needs the newest libcurl: node tooling/ci/install.mjs',
  },
];

describe.for(libraries)('curl_post.c with $name', { timeout: 120_000 }, ({ flags, missingLibrary }) => {
  const missing = missingForNetworkLab() || missingForC('curl-config') || missingLibrary;
  let lab: ResolverLab;
  let directory: TemporaryDirectory;

  beforeAll(async () => {
    if (missing !== '') return;
    directory = await TemporaryDirectory.make();
    const sources = [join(import.meta.dirname, 'post-once.c'), `${cSources}/examples/curl_post.c`];
    const includes = [`-I${cSources}/include`, `-I${cSources}/examples`];
    await outputOf(['cc', ...includes, ...sources, ...flags, '-lcurl', '-o', directory.at('post-once')]);
    lab = await ResolverLab.make();
    await lab.untilStarted();
    await lab.stopNameServer();
  }, 120_000);
  beforeEach(({ skip }) => skip(missing !== '', missing));
  afterAll(async () => {
    await lab?.[Symbol.asyncDispose]();
    await directory?.[Symbol.asyncDispose]();
  });

  async function post(resolver: Resolver, host: string, cancelAfterSeconds = 30) {
    const command = [directory.at('post-once'), `http://${host}:8080/`, String(cancelAfterSeconds)];
    await using program = lab.run(resolver, command);
    return JSON.parse(await program.line('"status"')) as { status: number; seconds: number };
  }

  it.concurrent('returns when it is cancelled during a lookup', async () => {
    const { status, seconds } = await post('stoppable', 'vendor.test', 1);
    expect(status).toBe(0);
    expect(seconds).toBeLessThan(4);
  });

  // A lookup takes 5 s, and a dead address costs 2 s.
  it.concurrent.for([
    ['vendor.test', 8],
    ['dual.test', 8],
    ['dead-first.test', 11],
  ] as const)('reaches %s with one slow lookup', async ([host, secondsMax]) => {
    const { status, seconds } = await post('slow', host);
    expect(status).toBe(200);
    expect(seconds).toBeLessThan(secondsMax);
  });

  it.concurrent('waits until it is cancelled if no address answers, since the network may be slow', async () => {
    const { seconds } = await post('quick', '[2001:db8::2]', 6);
    expect(seconds).toBeGreaterThanOrEqual(6);
  });
});

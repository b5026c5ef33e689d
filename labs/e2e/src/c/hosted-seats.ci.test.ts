// The lines of the C client's README for hosted seats, with the real service and a real hosting process. The conformance
// suite has the rules.

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cSources, installedC, missingForC } from '@lic/support/c-build';
import { LicProcess } from '@lic/support/lic-process';
import { outputOf } from '@lic/support/shell';
import { describe, expect, it } from 'vitest';
import { ServedOffice, vendorKey } from '../office-service/served-office.ts';
import { titled } from './builds.ts';

const missing = missingForC('curl-config');

/** A product around the README's lines. Its arguments are the service's URL, and optionally a license key. */
const productWith = (lines: string): string => `
#include <stdio.h>
#include "curl_post.h"

int main(int argc, char **argv) {
  const char *service_url = argv[1];
  const char *key = argc > 2 ? argv[2] : NULL;
  lic_options options = {.size = sizeof options, .vendor = "acme", .vendor_keys = "${vendorKey.publicKey.trim()}"};
  lic_request request = {.size = sizeof request, .feature = "compare"};
  lic_client *client = NULL;
  lic_seat *seat = NULL;
  lic_error error;
  ${lines}
  lic_checkin(seat);
  lic_close(client);
  return 0;
}`;

async function compileProduct(program: string): Promise<void> {
  const readme = await readFile(join(cSources, 'README.md'), 'utf8');
  const [, lines = ''] = /## Hosted seats.*?```c\n(.*?)```/s.exec(readme) ?? [];
  await writeFile(`${program}.c`, productWith(lines));
  const prefix = await installedC();
  const includes = [`-I${prefix}/include`, `-I${cSources}/examples`];
  const libraries = [`-L${prefix}/lib`, `-Wl,-rpath,${prefix}/lib`, '-llic', '-lcurl'];
  await outputOf(['cc', ...includes, `${program}.c`, `${cSources}/examples/curl_post.c`, ...libraries, '-o', program]);
}

describe.skipIf(missing !== '')(titled('hosted seats in C', missing), { timeout: 600_000 }, () => {
  it("run the README's lines with a typed key, with its saved record, and with the key in the variable", async () => {
    await using served = await ServedOffice.make();
    const at = (name: string): string => served.folder.at(name);
    await compileProduct(at('product'));
    await served.writeCatalog({ hosting: { addresses: ['tls://127.0.0.1:7443'] } });
    expect((await served.lic(`office hosting-secret -o ${at('hosting.secret')}`)).code).toBe(0);
    const office = await served.start();
    const files = ['--secret', at('hosting.secret'), '--data', at('seats')];
    const ports = ['--listen', '127.0.0.1:0', '--http-listen', '127.0.0.1:0'];
    await using hosting = new LicProcess('hosting', 'serve', '--office-url', served.url, ...files, ...ports, '--json');
    const { address }: { address: string } = JSON.parse(await hosting.line('"ready"'));
    await served.writeCatalog({ hosting: { addresses: [address] } });
    const { key } = await served.sales.sell({ customer: 'example', products: { studio: 1 }, for: '1y', hosted: true });
    const run = (home: string, variables: readonly string[], ...rest: readonly string[]): Promise<string> =>
      outputOf(['env', `XDG_CONFIG_HOME=${at(home)}`, ...variables, at('product'), served.url, ...rest]);

    const granted = 'compare from a server\n';
    expect(await run('desk', [], key)).toBe(granted);
    expect(await run('job', [`ACME_LICENSE_KEY=${key}`])).toBe(granted);
    expect(await run('job', [])).toMatch(/^This product is not activated\./);
    await office.stop('SIGTERM');
    expect(await run('desk', [])).toBe(granted);
  });
});

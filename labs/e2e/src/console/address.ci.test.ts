import { freeBasePort } from '@lic/support/free-ports';
import { LicProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';

it('`lic triad` prints the address of a console that may run only its own scripts', async () => {
  await using directory = await TemporaryDirectory.make();
  const triad = new LicProcess('triad', '--dir', directory.path, '--base-port', String(await freeBasePort()));
  try {
    const [address = ''] = /http:\/\/[\d.:]+/.exec(await triad.line('Console:')) ?? [];
    const response = await fetch(address);
    expect(await response.text()).toContain('<title>lic console</title>');
    expect(response.headers.get('content-security-policy')).toMatch(/^default-src 'none'; script-src 'self';/);
  } finally {
    await triad.stop('SIGINT');
  }
});

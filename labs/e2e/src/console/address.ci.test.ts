import { freeBasePort } from '@lic/support/free-ports';
import { LicProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';

it('`lic triad` prints the addresses of three consoles, which may run only its own scripts', async () => {
  await using directory = await TemporaryDirectory.make();
  const triad = new LicProcess('triad', '--dir', directory.path, '--base-port', String(await freeBasePort()));
  try {
    await triad.line('Try, in another terminal:');
    const addresses = new Set(triad.lines.join('\n').match(/http:\/\/[\d.:]+/g));
    expect(addresses.size).toBe(3);
    for (const address of addresses) {
      const response = await fetch(address);
      expect(await response.text()).toContain('<title>lic console</title>');
      expect(response.headers.get('content-security-policy')).toMatch(/^default-src 'none'; script-src 'self';/);
    }
  } finally {
    await triad.stop('SIGINT');
  }
});

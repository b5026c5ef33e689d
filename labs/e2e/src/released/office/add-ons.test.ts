import { expect, it } from 'vitest';
import { between } from '../releases.ts';
import { unpackSample } from '../sample.ts';
import { setClockAfter, succeeds } from './clerk.ts';

it.for(between('0.3.0', '0.4.0'))(
  'rehosts, renews and extends a license with add-ons of $version, even if that office has run out of ids',
  { tags: 'slow' },
  async (release) => {
    await using office = await unpackSample(release, 'add-ons');
    await setClockAfter(office.at('licenses/acme/acme-0001.lic'));
    const request = office.at('request.json');
    await succeeds('request', '--identity', office.at('server'), '--address', 'tls://lic1:7411', '-o', request);

    const files = ['--office', office.path, '-k', office.at('vendor.key'), '-o', office.at('new.lic')];
    const issue = (...order: readonly string[]) => succeeds('issue', 'acme', ...order, ...files, '--yes');
    await issue('--rehost', request);
    await issue('--renew', '1y');
    await issue('--add', 'studio=2', '--for', '14m');

    // Each file of 0.3.0 supersedes all earlier licenses, so it has refused a further add-on.
    const storedAddOns = release.version === '0.3.0' ? 13 : 1;
    const terms = await succeeds('inspect', office.at('new.lic'), '--key', office.at('vendor.pub'));
    expect(terms).toContain(`${5 + 2 * (storedAddOns + 1)} seats until`);
  },
);

import { whyNotBuilt } from '@lic/support/build-release';
import { previousRelease, type Release } from '@lic/support/releases';
import { beforeAll, describe } from 'vitest';
import { type Version, versionOf } from './releases.ts';

/** The first build of a release fetches packages. */
const buildMsMax = 180_000;

/** Defines tests; `released` returns the release's programs within a test. */
type DefineTests = (released: () => Version) => void;

/** Defines tests with the programs of a release. They don't belong in `npm test`, because the release is built first. */
export function describeRelease(release: Release, define: DefineTests): void {
  const missing = whyNotBuilt(release.commit);
  const title = missing === undefined ? release.version : `${release.version} (${missing})`;
  describe.skipIf(missing !== undefined)(title, () => {
    let version: Version;
    beforeAll(async () => {
      version = await versionOf(release);
    }, buildMsMax);
    define(() => version);
  });
}

/** Defines tests with the programs of the only release that must keep working with today's. */
export function describePreviousRelease(define: DefineTests): void {
  describeRelease(previousRelease, define);
}

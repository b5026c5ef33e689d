import { whyNotBuilt } from '@lic/support/build-release';
import { beforeAll, describe } from 'vitest';
import { nameOf, type Release, releases, type Version, versionOf } from './releases.ts';

/** The first build of a release fetches packages. */
const buildMsMax = 180_000;

/** Defines the tests of one release; `version` gives it within a test. */
type DefineTests = (version: () => Version, release: Release) => void;

/** Defines tests for each release. They don't belong in `npm test`, because the release is built first. */
export function describeEachRelease(define: DefineTests): void {
  describeReleases(releases, define);
}

/** Defines tests of what version 0.2.0 has changed, such as the loading of licenses and the rotation of keys. */
export function describeEarlyReleases(define: DefineTests): void {
  describeReleases(releases.slice(0, 2), define);
}

/** Defines tests of the features that only version 0.0.0 lacks, such as signed administrative requests. */
export function describeFirstRelease(define: DefineTests): void {
  describeReleases(releases.slice(0, 1), define);
}

/** Defines tests of the releases whose clients accept only a license with exactly the granted version. */
export function describeExactVersionReleases(define: DefineTests): void {
  describeReleases(releases.slice(2, 4), define);
}

/** Defines tests of 0.3.0, whose office superseded all earlier licenses in each file. */
export function describeSupersedingOffice(define: DefineTests): void {
  describeReleases(releases.slice(3, 4), define);
}

/** Defines tests of the releases whose office has one journal for all customers. */
export function describeSingleJournalOffices(define: DefineTests): void {
  describeReleases(releases.slice(2, 5), define);
}

/** Defines tests of 0.4.0, whose office has one edition for each product, and one maintenance for each feature. */
export function describeUniformOffice(define: DefineTests): void {
  describeReleases(releases.slice(4, 5), define);
}

/** Each release is built before the first of its tests. */
function describeReleases(chosen: readonly Release[], define: DefineTests): void {
  for (const release of chosen) {
    const missing = whyNotBuilt(release.commit);
    const title = missing === undefined ? nameOf(release) : `${nameOf(release)} (${missing})`;
    describe.skipIf(missing !== undefined)(title, () => {
      let version: Version;
      beforeAll(async () => {
        version = await versionOf(release);
      }, buildMsMax);
      define(() => version, release);
    });
  }
}

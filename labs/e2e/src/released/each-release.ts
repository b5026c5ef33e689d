import { whyNotBuilt } from '@lic/support/build-release';
import { beforeAll, describe, it } from 'vitest';
import { between, nameOf, type Release, selectedReleases, type Version, versionOf } from './releases.ts';

/** The first build of a release fetches packages. */
const buildMsMax = 180_000;

/** Defines the tests of one release; `version` gives it within a test. */
type DefineTests = (version: () => Version, release: Release) => void;

/** Defines tests of what version 0.2.0 has changed, such as the loading of licenses and the rotation of keys. */
export function describeEarlyReleases(define: DefineTests): void {
  describeReleases(between('0.0.0', '0.1.0'), define);
}

/** Defines tests of the releases whose office counts the processes of a trial or a single seat. */
export function describeCountingOffices(define: DefineTests): void {
  describeReleases(between('0.3.0', '0.4.0'), define);
}

/** Defines tests of the releases whose office has one journal for all customers. */
export function describeSingleJournalOffices(define: DefineTests): void {
  describeReleases(between('0.2.0', '0.4.0'), define);
}

/** Defines tests of 0.4.0, whose office has one edition for each product, and one maintenance for each feature. */
export function describeUniformOffice(define: DefineTests): void {
  describeReleases(between('0.4.0', '0.4.0'), define);
}

/** Defines tests of 0.7.0, whose hosted seats have no personal keys. */
export function describeLastWithoutPersonalKeys(define: DefineTests): void {
  describeReleases(between('0.7.0', '0.7.0'), define);
}

/** Leaves out the releases that this run does not select. Each other one is built before the first of its tests. */
function describeReleases(subjects: readonly Release[], define: DefineTests): void {
  const chosen = subjects.filter((release) => selectedReleases.includes(release));
  if (chosen.length === 0)
    it(subjects.map(nameOf).join(', '), ({ skip }) => skip('only npm run test:long builds these releases'));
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

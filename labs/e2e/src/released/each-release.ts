import { whyNotBuilt } from '@lic/support/build-release';
import { beforeAll, describe, it } from 'vitest';
import { between, nameOf, type Release, releases, selectedReleases, type Version, versionOf } from './releases.ts';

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
  describeReleases(between('0.0.0', '0.1.0'), define);
}

/** Defines tests of the features that only version 0.0.0 lacks, such as signed administrative requests. */
export function describeFirstRelease(define: DefineTests): void {
  describeReleases(between('0.0.0', '0.0.0'), define);
}

/** Defines tests of the releases whose clients accept only a license with exactly the granted version. */
export function describeExactVersionReleases(define: DefineTests): void {
  describeReleases(between('0.2.0', '0.3.0'), define);
}

/** Defines tests of the releases that share a license store with today's client. */
export function describeStoreSharingReleases(define: DefineTests): void {
  describeReleases(between('0.3.0'), define);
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

/** Defines tests of 0.4.0, the last release whose servers compare no histories. */
export function describeLastWithoutHistories(define: DefineTests): void {
  describeReleases(between('0.4.0', '0.4.0'), define);
}

/** Defines tests of 0.5.0, whose office has a service but no other store than a directory. */
export function describeDirectoryOnlyService(define: DefineTests): void {
  describeReleases(between('0.5.0', '0.5.0'), define);
}

/** Defines tests of 0.6.0, the last release that knows no hosted seats. */
export function describeLastWithoutHostedSeats(define: DefineTests): void {
  describeReleases(between('0.6.0', '0.6.0'), define);
}

/** Defines tests of 0.7.0, whose hosted seats have no personal keys. */
export function describeLastWithoutPersonalKeys(define: DefineTests): void {
  describeReleases(between('0.7.0', '0.7.0'), define);
}

/** Defines tests of 0.8.0, whose ledger does not serve reservations in order. */
export function describeLastWithoutOrderedReservations(define: DefineTests): void {
  describeReleases(between('0.8.0', '0.8.0'), define);
}

/** Defines tests of 0.9.0, whose servers can't preview a recovery. */
export function describeLastWithoutRecoveryPreview(define: DefineTests): void {
  describeReleases(between('0.9.0', '0.9.0'), define);
}

/** Defines tests of 0.9.0, the last release with an earlier ledger version than today's. */
export function describeLastWithEarlierLedger(define: DefineTests): void {
  describeReleases(between('0.9.0', '0.9.0'), define);
}

/** Defines tests of the releases whose clients activate with a license key. */
export function describeActivatingReleases(define: DefineTests): void {
  describeReleases(between('0.5.0'), define);
}

/** Defines tests of the last release whose status has no next steps. */
export function describeLastWithoutNextSteps(define: DefineTests): void {
  describeReleases(between('1.0.0', '1.0.0'), define);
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

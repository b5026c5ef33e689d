import { type DescribedTerm, describeFeature } from '@lic/core/internal';
import type { License, LicenseFeature } from '@lic/protocol/api';
import { Fragment } from 'preact';
import { connection } from '../../page/connection.ts';
import { type Answer, useAnswer } from '../../page/use-answer.ts';
import { Loaded } from '../../parts/loaded.tsx';
import { Restricted } from '../../parts/permissions.tsx';
import { Name } from '../../parts/texts.tsx';

/** The active signed licenses, which the servers have verified. Needs the role `viewer`. */
export function useLicenseFiles(): Answer<readonly License[]> {
  return useAnswer(
    connection.status.value?.licenseHash ?? '',
    async (endpoint, signal) =>
      (await endpoint.get('licenses/files', {}, signal)).files.map(({ text }) => parsed(text)),
    { isLive: false },
  );
}

/** A license that was sent by mail may have white space between its tokens that JSON does not allow. */
const parsed = (text: string) => JSON.parse(text.replaceAll(/("(?:[^"\\]|\\.)*")|[\s\u200b]+/g, '$1')) as License;

/** The feature entries that count, each with the id of its license. */
export function entriesOf(licenses: readonly License[]) {
  const superseded = new Set(licenses.flatMap(({ supersedes = [] }) => supersedes));
  return licenses.flatMap(({ id, features }) => (superseded.has(id) ? [] : features.map((entry) => ({ id, entry }))));
}

/** The name of an entry, and those of the features that it covers. */
export function namesIn({ name, package: packaged = [], suite = [], tokens = [] }: LicenseFeature): string[] {
  return [name, ...[...packaged, ...suite, ...tokens].map((one) => one.name)];
}

/** All terms of a feature: its own entries in the licenses, and the packages, suites and tokens that cover it. */
export function FeatureTerms({ feature }: { readonly feature: string }) {
  return (
    <Restricted needs="viewer" to="see the terms">
      <Entries feature={feature} />
    </Restricted>
  );
}

function Entries({ feature }: { readonly feature: string }) {
  return (
    <Loaded answer={useLicenseFiles()}>
      {(licenses) => {
        const entries = entriesOf(licenses).filter(({ entry }) => namesIn(entry).includes(feature));
        if (entries.length === 0) return <p class="muted">No active license includes this feature.</p>;
        return entries.map(({ id, entry }, index) => (
          <div key={index} class="entry">
            <h3>
              <Name text={`${entry.name} ${entry.version}`} />{' '}
              <small>
                in license <Name text={id} />
              </small>
            </h3>
            <Terms terms={describeFeature(entry)} />
          </div>
        ));
      }}
    </Loaded>
  );
}

export function Terms({ terms }: { readonly terms: readonly DescribedTerm[] }) {
  return (
    <dl class="terms">
      {terms.map(({ key, label, texts }) => (
        <Fragment key={key}>
          <dt>{label}</dt>
          {texts.map((text) => (
            <dd key={text}>
              <Name text={text} />
            </dd>
          ))}
        </Fragment>
      ))}
    </dl>
  );
}

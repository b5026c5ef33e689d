import { describeFeature, describeLicense } from '@lic/core/internal';
import { Loaded } from '../../parts/loaded.tsx';
import { SearchField, searched } from '../../parts/search-field.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Feature, Name } from '../../parts/texts.tsx';
import { numberText } from '../../text/numbers.ts';
import { entriesOf, namesIn, Terms, useLicenseFiles } from './feature-terms.tsx';

type Entry = ReturnType<typeof entriesOf>[number];

const columns: readonly Column<Entry>[] = [
  {
    title: 'Feature',
    kind: 'name',
    width: '11rem',
    sortBy: ({ entry }) => entry.name,
    cell: ({ entry: { name, version } }) => <Feature feature={name} version={version} />,
  },
  { title: 'License', width: '9rem', sortBy: ({ id }) => id, cell: ({ id }) => <Name text={id} /> },
  { title: 'Count', kind: 'number', width: '6rem', cell: ({ entry }) => numberText(entry.count) },
  {
    title: 'Valid until',
    width: '9rem',
    sortBy: ({ entry }) => entry.expiresAt,
    cell: ({ entry }) => describeFeature(entry).find(({ key }) => key === 'expiresAt')?.texts[0] ?? '–',
  },
  {
    title: 'Other terms',
    kind: 'prose',
    cell: ({ entry }) => {
      const others = describeFeature(entry).filter(({ key }) => key !== 'count' && key !== 'expiresAt');
      return others.length > 0 && <Terms terms={others} />;
    },
  },
];

/** Everything that the license files say. */
export function LicenseTerms() {
  const find = searched().trim().toLowerCase();
  const isFound = ({ id, entry }: Entry) => [id, ...namesIn(entry)].some((name) => name.toLowerCase().includes(find));
  return (
    <Loaded answer={useLicenseFiles()}>
      {(licenses) => (
        <>
          <SearchField label="Filter by feature or license" />
          <Table
            label="Terms of the features"
            rows={entriesOf(licenses).filter(isFound)}
            columns={columns}
            filter={find}
            limit={12}
            empty="No matching features."
          />
          {licenses.map((license) => (
            <details key={license.id} class="license-details">
              <summary>
                Servers and signature of <Name text={license.id} />
              </summary>
              <Terms terms={describeLicense(license)} />
            </details>
          ))}
        </>
      )}
    </Loaded>
  );
}

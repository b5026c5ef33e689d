import type { Licenses } from '@lic/http-api';
import { LicError } from '@lic/interfaces';
import { plain } from '@lic/runtime/internal/text';
import { connection, hasRole, isHosted } from '../../page/connection.ts';
import { saveFile } from '../../page/save-file.ts';
import { useLicenses } from '../../page/use-answer.ts';
import { useTask } from '../../page/use-task.ts';
import { Failure, Loaded } from '../../parts/loaded.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Moment, Name } from '../../parts/texts.tsx';
import { type DryRun, dryRun, LicenseChange } from './license-change.tsx';

type License = Licenses['licenses'][number];

const columns: readonly Column<License>[] = [
  {
    title: 'License',
    kind: 'name',
    cell: ({ id, vendor, licensee }) => (
      <>
        <b>
          <Name text={id} />
        </b>{' '}
        <small class="below">
          from <Name text={vendor} /> for <Name text={licensee} />
        </small>
      </>
    ),
  },
  { title: 'Issued', kind: 'prose', cell: ({ issuedAt }) => <Moment at={issuedAt} /> },
  { title: 'Longest validity', kind: 'prose', cell: validityOf },
];

/** The active license files, to be downloaded and removed. */
export function LicenseFiles() {
  const removal = useTask<DryRun>();
  const download = useTask();
  const button = (text: string, id: string, onClick: () => void) => (
    <button type="button" class="small" aria-label={plain(`${text} ${id}`)} onClick={onClick}>
      {text}
    </button>
  );
  const actions = (canRemove: boolean): Column<License> => ({
    title: 'Actions',
    kind: 'actions',
    cell: ({ id }) => (
      <div class="row">
        {button('Download', id, () => download.run(() => save(id)))}
        {canRemove && button('Remove', id, () => removal.run(() => dryRun({ verb: 'licenseRemove', ids: [id] })))}
      </div>
    ),
  });
  return (
    <>
      <Loaded answer={useLicenses()}>
        {({ licenses }) => (
          <Table
            label={isHosted() ? 'Licenses' : 'License files'}
            rows={licenses}
            columns={
              hasRole('viewer') && !isHosted()
                ? [...columns, actions(hasRole('admin') && licenses.length > 1)]
                : columns
            }
            keyOf={({ id }) => id}
            empty=""
          />
        )}
      </Loaded>
      <Failure error={download.error} />
      <LicenseChange task={removal} />
    </>
  );
}

async function save(id: string): Promise<void> {
  const { files } = await connection.current.endpoint.get('licenses/files', {});
  const text = files.find((file) => file.id === id)?.text;
  if (text === undefined) throw new LicError('NOT_FOUND', 'This license is no longer active.');
  saveFile(`${id}.lic`, new Blob([text]));
}

function validityOf({ startsAt, endsAt, supersededBy }: License) {
  if (supersededBy !== undefined) return <Name text={`superseded by ${supersededBy}`} />;
  // The last valid moment has the day that the license names; the expiry itself is the following midnight.
  return (
    <>
      {startsAt && (
        <div>
          from <Moment at={startsAt} />
        </div>
      )}
      {endsAt === undefined ? (
        'permanent'
      ) : (
        <>
          until <Moment at={Date.parse(endsAt) - 1} />
        </>
      )}
    </>
  );
}

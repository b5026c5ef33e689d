import type { GrantPage } from '@lic/protocol/internal/api';
import { allRows } from '../../api/all-pages.ts';
import { connection, hasRole } from '../../page/connection.ts';
import { route, setParameters } from '../../page/route.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { useFeatureNames } from '../../page/use-feature-names.ts';
import { Choice } from '../../parts/choice.tsx';
import { Picker } from '../../parts/picker.tsx';
import { numberText } from '../../text/numbers.ts';

const conditions = [
  ['borrowed', 'Borrowed'],
  ['idle', 'Idle'],
  ['silent', 'Silent'],
] as const;

/** The filters in the URL. Those that the user's role does not allow are ignored, so that a shared link shows rows. */
export function filtersInAddress() {
  const { find = '', feature = '', group = '', only } = route.value.parameters;
  return { find, feature, group: hasRole('viewer') ? group : '', only: conditions.find(([one]) => one === only)?.[0] };
}

interface ListFiltersProps {
  /** False on the page of a feature. */
  readonly offersFeatures: boolean;
  /** False in the results of a search. */
  readonly offersWords: boolean;
  /** Given for the list of holders, which can also be filtered by what they are doing. */
  readonly counts?: Partial<GrantPage['counts']>;
}

export function ListFilters({ offersFeatures, offersWords, counts }: ListFiltersProps) {
  const { find, feature, group, only } = filtersInAddress();
  const options = conditions.map(([name, text]) => {
    // A count that has not arrived is not 0.
    const count = counts?.[name];
    return [name, count === undefined ? text : `${text} ${numberText(count)}`] as const;
  });
  return (
    <div class="filters">
      {offersWords && (
        <input
          type="text"
          aria-label="Filter the list"
          placeholder={connection.current.me.seesNames ? 'User, host or label' : 'Filter'}
          maxLength={256}
          value={find}
          onInput={(event) => setParameters({ find: event.currentTarget.value })}
        />
      )}
      {offersFeatures && <FeatureFilter chosen={feature} />}
      {hasRole('viewer') && <GroupFilter chosen={group} />}
      {counts && (
        <Choice
          label="State"
          options={[['', 'All'], ...options]}
          chosen={only ?? ''}
          onChoose={(only) => setParameters({ only })}
        />
      )}
      {(find || feature || group || (counts && only)) && (
        <button
          type="button"
          class="quiet"
          onClick={() => setParameters({ find: '', feature: '', group: '', only: '' })}
        >
          Clear filters
        </button>
      )}
    </div>
  );
}

function FeatureFilter({ chosen }: { readonly chosen: string }) {
  const choose = (feature: string) => setParameters({ feature });
  return <Picker label="Feature" none="All features" options={useFeatureNames()} chosen={chosen} onChoose={choose} />;
}

function GroupFilter({ chosen }: { readonly chosen: string }) {
  const { value: rows = [] } = useAnswer(
    'groups',
    (endpoint, signal) => allRows(endpoint, { path: 'groups', query: {} }, signal),
    { isLive: false },
  );
  const names = rows.filter(({ kind }) => kind === 'group').map(({ name }) => name);
  if (names.length === 0 && chosen === '') return null;
  const choose = (group: string) => setParameters({ group });
  return <Picker label="Group" none="All groups" options={names} chosen={chosen} onChoose={choose} />;
}

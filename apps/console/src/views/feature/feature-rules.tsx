import { allRows } from '../../api/all-pages.ts';
import { connection } from '../../page/connection.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { Loaded } from '../../parts/loaded.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Name } from '../../parts/texts.tsx';

interface Rule {
  readonly line: number;
  readonly feature: string;
  readonly text: string;
}

const columns: readonly Column<Rule>[] = [
  {
    title: 'Rule',
    kind: 'half',
    cell: ({ text }) => (
      <code>
        <Name text={text} />
      </code>
    ),
  },
  { title: 'Applies to', cell: ({ feature }) => (feature === '*' ? 'every feature' : <Name text={feature} />) },
  { title: 'Line', kind: 'number', cell: ({ line }) => line },
];

/** The policy's rules for these features, and then those for every feature. */
export function FeatureRules({ features }: { readonly features: readonly string[] }) {
  const query = { feature: [...new Set(features)] };
  const answer = useAnswer(
    JSON.stringify([query, connection.status.value?.policyRevision]),
    (endpoint, signal) => allRows(endpoint, { path: 'rules', query }, signal),
    { isLive: false },
  );
  return (
    <Loaded answer={answer}>
      {(rules) => {
        const rows = [...new Set([...features, '*'])].flatMap((feature) =>
          rules
            .filter((rule) => rule.feature === feature)
            .map(({ line, text }) => ({ line, feature, text: text.slice(feature.length + 2) })),
        );
        return (
          <Table
            label="Rules"
            rows={rows}
            columns={columns}
            limit={10}
            empty="No policy rules apply to this feature."
          />
        );
      }}
    </Loaded>
  );
}

import { Name } from './texts.tsx';

const kinds = [
  ['added', 'good'],
  ['replaced', 'warning'],
  ['reordered', 'warning'],
  ['removed', 'critical'],
] as const;

/** Added and removed licenses or rules, one per line. */
export function Changes(lists: Partial<Record<(typeof kinds)[number][0], readonly string[]>>) {
  return (
    <ul class="changes">
      {kinds.flatMap(([kind, tone]) =>
        lists[kind]?.map((text) => (
          <li key={kind + text} data-tone={tone}>
            <b>{kind}</b> <Name text={text} />
          </li>
        )),
      )}
    </ul>
  );
}

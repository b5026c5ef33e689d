import type { Usage } from '@lic/http-api';
import type { ComponentChildren } from 'preact';
import { withFurtherPages } from '../../api/all-pages.ts';
import type { Query } from '../../api/endpoint.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { Loaded } from '../../parts/loaded.tsx';

/** The first page of a summary, and the query that it answers. */
export interface FirstPage {
  readonly first: Usage;
  readonly query: Query;
}

interface WholeListsProps {
  readonly page: FirstPage;
  /** The lists that the children read, named as in `totalRows`. Default: all. */
  readonly lists?: readonly string[];
  readonly children: (usage: Usage) => ComponentChildren;
}

/** Shows its children once these lists have all their rows, since sums over a part of them would be wrong. */
export function WholeLists(props: WholeListsProps) {
  const { first } = props.page;
  if (first.next === undefined) return props.children(first);
  // Other lists are incomplete in an earlier answer, so it must not stay on the page.
  return <FurtherPages key={props.lists?.join()} {...props} />;
}

function FurtherPages({ page: { first, query }, lists, children }: WholeListsProps) {
  const answer = useAnswer(
    first.next ?? '',
    (endpoint, signal) => withFurtherPages(endpoint, { first, query: { ...query, lists } }, signal),
    { isLive: false },
  );
  return <Loaded answer={answer}>{children}</Loaded>;
}

/** Who has joined and who has left a directory group. The names are in lower case, as `foldCase` gives them. */
export interface MemberChanges {
  readonly joined: readonly string[];
  readonly left: readonly string[];
}

/**
 * The `text` of a `members` record: a line `+NAME` or `-NAME` for each user. The names have no fields of their own,
 * because `lic report --mask` of every version removes `text`, but keeps the fields that it does not know.
 */
export function formatMemberChanges({ joined, left }: MemberChanges): string {
  return [...joined.map((user) => `+${user}`), ...left.map((user) => `-${user}`)].join('\n');
}

/** The reverse of {@link formatMemberChanges}. Other lines are ignored. */
export function parseMemberChanges(text: string): MemberChanges {
  const lines = text.split('\n');
  const marked = (mark: string) => lines.filter((line) => line.startsWith(mark)).map((line) => line.slice(1));
  return { joined: marked('+'), left: marked('-') };
}

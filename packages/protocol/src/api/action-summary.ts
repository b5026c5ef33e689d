import type { ActionFields, ActionValue } from '@lic/core';

/** The fields of each request, in their order in `about`, for records without `fields`. Newer verbs need no entry. */
const keysOf = new Map(
  Object.entries({
    drain: ['server'],
    undrain: ['server'],
    transfer: ['to'],
    licenseRemove: ['ids', 'dryRun', 'yes'],
    revoke: ['grants', 'reason'],
    remove: ['holder', 'reason'],
    return: ['borrow'],
    name: ['feature', 'version', 'free', 'user'],
    directoryConfirm: ['groups'],
    adminAdd: ['name', 'role'],
    adminRemove: ['name'],
    adminSignOut: ['name'],
    signIn: ['role', 'until', 'subject'],
    acknowledge: ['notice', 'undo', 'note'],
    repair: ['server'],
    recover: ['server', 'keep'],
    refused: ['n', 'code'],
  }),
);

const lists = ['ids', 'grants', 'groups'];

/**
 * Recovers the fields of an action that was recorded before ledger version 12 from its `about`, which is
 * `key: value, key: value`, cut at 256 characters. Values are not quoted, so each ends where a later key begins. Only the
 * first field, `what`, is a JSON string: it has names that clients have chosen.
 */
export function parseActionSummary(verb: string, about: string): ActionFields {
  const [head = '', quoted] = /^what: ("(?:[^"\\]|\\.)*")(?:, |$)/.exec(about) ?? [];
  const pattern = (keysOf.get(verb) ?? []).map((key) => `(?:(?:^|, )${key}: (?<${key}>.*?))?`).join('');
  const texts = {
    ...new RegExp(`^${pattern}$`, 's').exec(about.slice(head.length))?.groups,
    what: stringsIn(quoted)[0],
  };
  return Object.fromEntries(
    Object.entries(texts).flatMap(([key, text]) => (text === undefined ? [] : entriesOf(key, text))),
  );
}

function entriesOf(key: string, text: string): [string, ActionValue][] {
  if (lists.includes(key))
    return [
      [key, stringsIn(text)],
      [`${key}Omitted`, text.endsWith(']') ? 0 : 'many'],
    ];
  if (key !== 'holder') return [[key, text]];
  const [firstKey = '', first, , host] = stringsIn(text);
  if (first === undefined) return [];
  return host === undefined
    ? [[firstKey, first]]
    : [
        [firstKey, first],
        ['host', host],
      ];
}

/** The complete strings in a JSON text that may be cut off. */
function stringsIn(json = ''): string[] {
  const quoted = json.match(/"(?:[^"\\\p{Cc}]|\\["\\/bfnrt]|\\u[\da-f]{4}|[\x7f-\x9f])*"/gu) ?? [];
  return quoted.map((text) => String(JSON.parse(text)));
}

/** The verb of the record that follows a refused action. Its `about` is `n: NUMBER, code: CODE`. */
export const refusedVerb = 'refused';

/** An administrative action in the usage record. */
interface Action {
  readonly n: number;
  readonly verb: string;
  readonly about: string;
}

type Fields = Readonly<Record<string, string | undefined>>;

interface Wording {
  /** The verb in the past tense, and after "tried to". */
  readonly forms: readonly [string, string] | ((fields: Fields) => readonly [string, string]);
  /** The fields of the request, in their order in `about`. */
  readonly keys?: readonly string[];
  /** Every field may be missing: `about` is cut at 256 characters, and masked records have none. */
  readonly object: (fields: Fields) => string;
}

const server = (name: string | undefined, otherwise = 'the server') => (name ? `server ${name}` : otherwise);
const noted = (text: string | undefined) => (text ? `: "${text}"` : '');
/** The commands send these reasons if they are given none. */
const because = (reason?: string) => noted(reason?.replace(/^(revoked|removed) by an administrator$/, ''));

const wordings: Readonly<Record<string, Wording>> = {
  drain: { forms: ['drained', 'drain'], keys: ['server'], object: (all) => server(all['server']) },
  undrain: { forms: ['undrained', 'undrain'], keys: ['server'], object: (all) => server(all['server']) },
  transfer: {
    forms: ['transferred', 'transfer'],
    keys: ['to'],
    object: ({ to }) => `control to ${server(to, 'another server')}`,
  },
  reload: { forms: ['replaced', 'replace'], object: ({ what }) => `all licenses${what ? ` with ${what}` : ''}` },
  licenseAdd: { forms: ['added', 'add'], object: ({ what }) => what ?? 'a license' },
  licenseRemove: {
    forms: ['removed', 'remove'],
    keys: ['ids', 'dryRun', 'yes'],
    object: ({ ids }) => listed('license', ids),
  },
  revoke: {
    forms: ['revoked', 'revoke'],
    keys: ['grants', 'reason'],
    object: ({ what, grants, reason }) => `${what ?? listed('grant', grants)}${because(reason)}`,
  },
  remove: {
    forms: ['removed', 'remove'],
    keys: ['holder', 'reason'],
    object: ({ what, holder, reason }) => `${what ?? holderIn(holder)}${because(reason)}`,
  },
  return: {
    forms: ['returned', 'return'],
    keys: ['borrow'],
    object: ({ what, borrow }) => what ?? (borrow ? `borrow ${borrow}` : 'a borrow'),
  },
  name: {
    forms: ({ free, user }) => (free && !user ? ['freed', 'free'] : ['assigned', 'assign']),
    keys: ['feature', 'version', 'free', 'user'],
    object: ({ feature = 'a feature', version, free, user }) =>
      `${free ? `${free}'s` : 'a'} named seat of ${feature}${version ? ` ${version}` : ''}${user ? ` to ${user}` : ''}`,
  },
  policyApply: { forms: ['applied', 'apply'], object: ({ what }) => what ?? 'a policy' },
  directorySync: { forms: ['synced', 'sync'], object: () => 'the groups from the directory' },
  directoryConfirm: {
    forms: ['confirmed', 'confirm'],
    keys: ['groups'],
    object: ({ groups }) => `the loss of members of ${listed('group', groups)}`,
  },
  adminAdd: {
    forms: ['gave', 'give'],
    keys: ['name', 'role'],
    object: ({ name = 'an administrator', role }) => `${name} ${role ? `the role ${role}` : 'a role'}`,
  },
  adminRemove: {
    forms: ['removed', 'remove'],
    keys: ['name'],
    object: ({ name }) => (name ? `the administrator ${name}` : 'an administrator'),
  },
  adminSignOut: {
    forms: ['ended', 'end'],
    keys: ['name'],
    object: ({ name = 'a person' }) => `the sign-ins of ${name}`,
  },
  signIn: {
    forms: ['signed', 'sign'],
    keys: ['role', 'until', 'subject'],
    object: ({ role }) => (role ? `in as ${role}` : 'in'),
  },
  signOut: { forms: ['signed', 'sign'], object: () => 'out' },
  acknowledge: {
    forms: ({ undo }) => (undo === 'true' ? ['withdrew', 'withdraw'] : ['acknowledged', 'acknowledge']),
    keys: ['notice', 'undo', 'note'],
    object: ({ what, notice, undo, note }) => {
      const which = what ?? (notice ? `the notice ${notice}` : 'a notice');
      return undo === 'true' ? `the acknowledgement of ${which}` : `${which}${noted(note)}`;
    },
  },
  alertsTest: { forms: ['tested', 'test'], object: () => 'the alerts' },
  backup: { forms: ['took', 'take'], object: () => 'a backup' },
  rollbackAccept: { forms: ['accepted', 'accept'], object: () => 'that all servers run on older copies of their data' },
  timeAccept: { forms: ['accepted', 'accept'], object: () => "the servers' clocks as license time" },
  // A server carries these out itself, and the record does not say whether it has refused.
  repair: {
    forms: ['requested', 'request'],
    keys: ['server'],
    object: (all) => `a repair of ${server(all['server'], 'a server')}`,
  },
  form: { forms: ['requested', 'request'], object: () => 'that two servers form the triad' },
  recover: {
    forms: ['requested', 'request'],
    keys: ['server', 'keep'],
    object: ({ server: name, keep }) =>
      keep
        ? `that one of two processes of ${server(name, 'a server')} is kept`
        : `that ${server(name, 'one server')} continues alone`,
  },
};

/** An action as a sentence without its subject: `revoked ann's seat of cad`. It reads the records of all releases. */
export function actionText({
  verb,
  about,
  refused,
}: Omit<Action, 'n'> & { readonly refused?: string | undefined }): string {
  const unknown: Wording = { forms: ['ran', 'run'], object: () => `"${verb}"${about && ` (${about})`}` };
  const { forms, keys = [], object } = (Object.hasOwn(wordings, verb) && wordings[verb]) || unknown;
  const fields = fieldsIn(about, keys);
  const [done, tried] = typeof forms === 'function' ? forms(fields) : forms;
  return refused === undefined
    ? `${done} ${object(fields)}`
    : `tried to ${tried} ${object(fields)} (refused: ${refused})`;
}

/** Adds the sentences to actions, and turns the records of refusals into the field `refused` of their actions. */
export function describeActions<One extends Action>(
  actions: readonly One[],
): (One & { text: string; refused?: string })[] {
  const codes = new Map<number, string | undefined>();
  for (const { verb, about } of actions) {
    if (verb !== refusedVerb) continue;
    const { n, code } = fieldsIn(about, ['n', 'code']);
    codes.set(Number(n), code);
  }
  return actions.flatMap((action) => {
    const refused = codes.get(action.n);
    if (action.verb === refusedVerb) return [];
    return { ...action, ...(refused !== undefined && { refused }), text: actionText({ ...action, refused }) };
  });
}

/**
 * Reads `key: value, key: value`. Values are not quoted, so each ends where a later key begins. Only the first field,
 * `what`, is a JSON string: it has names that clients have chosen.
 */
function fieldsIn(about: string, keys: readonly string[]): Fields {
  const [head = '', what] = /^what: ("(?:[^"\\]|\\.)*")(?:, |$)/.exec(about) ?? [];
  const pattern = keys.map((key) => `(?:(?:^|, )${key}: (?<${key}>.*?))?`).join('');
  return { ...new RegExp(`^${pattern}$`, 's').exec(about.slice(head.length))?.groups, what: stringsIn(what)[0] };
}

/** The complete strings in a JSON text that may be cut off. */
function stringsIn(json = ''): string[] {
  const quoted = json.match(/"(?:[^"\\\p{Cc}]|\\["\\/bfnrt]|\\u[\da-f]{4}|[\x7f-\x9f])*"/gu) ?? [];
  return quoted.map((text) => String(JSON.parse(text)));
}

function listed(noun: string, json: string | undefined): string {
  const all = stringsIn(json);
  if (all.length === 0) return `${noun}s`;
  const shown = all.slice(0, 3);
  const more = json?.endsWith(']') ? all.length - shown.length : 'many';
  return `${noun}${all.length === 1 ? '' : 's'} ${shown.join(', ')}${more === 0 ? '' : ` and ${more} more`}`;
}

function holderIn(json: string | undefined): string {
  const [firstKey, first, , host] = stringsIn(json);
  if (first === undefined) return "a holder's seats";
  if (firstKey !== 'user') return `the seats of the ${firstKey} ${first}`;
  return `${first}'s seats${host === undefined ? '' : ` on ${host}`}`;
}

import type { ActionFields } from '@lic/core';
import { isDefaultReason } from '../stored-wording.ts';
import { parseActionSummary } from './action-summary.ts';

/** The verb of the record that follows a refused action. Its fields are that action's `n`, and the `code`. */
export const refusedVerb = 'refused';

/**
 * The verb of the record of a request that the sender's role does not allow. Its fields are the `request`'s verb, the
 * sender's `role`, and the role that is `needed`.
 */
export const forbiddenVerb = 'forbidden';

/** An administrative action in the usage record. */
interface Action {
  readonly n: number;
  readonly verb: string;
  readonly about: string;
  /** The fields of the request. Absent before ledger version 12, and in masked records. */
  readonly fields?: ActionFields | undefined;
}

/** The fields of an action, each as a text. */
type Texts = Readonly<Record<string, string | undefined>>;

interface Wording {
  /** The verb in the past tense, and after "tried to". */
  readonly forms: readonly [string, string] | ((texts: Texts) => readonly [string, string]);
  /**
   * Builds the object of the sentence. Any field may be missing: old records were cut, and masked records have none.
   */
  readonly object: (texts: Texts, fields: ActionFields) => string;
}

const server = (name: string | undefined, otherwise = 'the server') => (name ? `server ${name}` : otherwise);
const noted = (text: string | undefined) => (text ? `: "${text}"` : '');
/** Formats a reason, unless it is the default that the commands send. */
const because = (reason = '') => (isDefaultReason(reason) ? '' : noted(reason));
const keysFor = ({ names }: ActionFields, noun: string) =>
  typeof names === 'object' && names.length === 1 ? `a ${noun}` : `${noun}s`;
const switchTexts = new Map<string | undefined, string>([
  ['true', ' on'],
  ['false', ' off'],
]);

const wordings: Readonly<Record<string, Wording>> = {
  drain: { forms: ['drained', 'drain'], object: (all) => server(all['server']) },
  undrain: { forms: ['undrained', 'undrain'], object: (all) => server(all['server']) },
  transfer: {
    forms: ['transferred', 'transfer'],
    object: ({ to }) => `control to ${server(to, 'another server')}`,
  },
  reload: { forms: ['replaced', 'replace'], object: ({ what }) => `all licenses${what ? ` with ${what}` : ''}` },
  licenseAdd: { forms: ['added', 'add'], object: ({ what }) => what ?? 'a license' },
  licenseRemove: {
    forms: ['removed', 'remove'],
    object: (_, fields) => listed('license', fields, 'ids'),
  },
  revoke: {
    forms: ['revoked', 'revoke'],
    object: ({ what, reason }, fields) => `${what ?? listed('grant', fields, 'grants')}${because(reason)}`,
  },
  remove: {
    forms: ['removed', 'remove'],
    object: ({ what, reason, ...holder }) => `${what ?? seatsOf(holder)}${because(reason)}`,
  },
  return: {
    forms: ['returned', 'return'],
    object: ({ what, borrow }) => what ?? (borrow ? `borrow ${borrow}` : 'a borrow'),
  },
  name: {
    forms: ({ free, user }) => (free && !user ? ['freed', 'free'] : ['assigned', 'assign']),
    object: ({ feature = 'a feature', version, free, user }) =>
      `${free ? `${free}'s` : 'a'} named seat of ${feature}${version ? ` ${version}` : ''}${user ? ` to ${user}` : ''}`,
  },
  policyApply: { forms: ['applied', 'apply'], object: ({ what }) => what ?? 'a policy' },
  directorySync: { forms: ['synced', 'sync'], object: () => 'the groups from the directory' },
  directoryConfirm: {
    forms: ['confirmed', 'confirm'],
    object: (_, fields) => `the loss of members of ${listed('group', fields, 'groups')}`,
  },
  adminAdd: {
    forms: ['gave', 'give'],
    object: ({ name = 'an administrator', role }) => `${name} ${role ? `the role ${role}` : 'a role'}`,
  },
  adminRemove: {
    forms: ['removed', 'remove'],
    object: ({ name }) => (name ? `the administrator ${name}` : 'an administrator'),
  },
  adminSignOut: {
    forms: ['ended', 'end'],
    object: ({ name = 'a person' }) => `the sign-ins of ${name}`,
  },
  userAdd: {
    forms: ['issued', 'issue'],
    object: ({ isJob, isService, replace }, fields) => {
      const key = replace === 'true' ? 'new personal key' : 'personal key';
      if (isService === 'true') return `${keysFor(fields, key)} to ${listed('service', fields, 'names')}`;
      const owner = isJob === 'true' ? 'job' : 'user';
      return `${keysFor(fields, key)} to ${listed(owner, fields, 'names')}`;
    },
  },
  userRemove: {
    forms: ['removed', 'remove'],
    object: (_, fields) => `${keysFor(fields, 'personal key')} of ${listed('user', fields, 'names')}`,
  },
  userRequire: {
    forms: ['switched', 'switch'],
    object: ({ isRequired }) => `the requirement of personal keys${switchTexts.get(isRequired) ?? ''}`,
  },
  signIn: {
    forms: ['signed', 'sign'],
    object: ({ role }) => (role ? `in as ${role}` : 'in'),
  },
  signOut: { forms: ['signed', 'sign'], object: () => 'out' },
  acknowledge: {
    forms: ({ undo }) => (undo === 'true' ? ['withdrew', 'withdraw'] : ['acknowledged', 'acknowledge']),
    object: ({ what, notice, undo, note }) => {
      const which = what ?? (notice ? `the notice ${notice}` : 'a notice');
      return undo === 'true' ? `the acknowledgement of ${which}` : `${which}${noted(note)}`;
    },
  },
  [forbiddenVerb]: {
    forms: ['tried to run', 'run'],
    object: ({ request, role, needed }) =>
      request && role && needed ? `"${request}" as ${role}, which needs the role ${needed}` : 'a request',
  },
  alertsTest: { forms: ['tested', 'test'], object: () => 'the alerts' },
  backup: { forms: ['took', 'take'], object: () => 'a backup' },
  rollbackAccept: { forms: ['accepted', 'accept'], object: () => 'that all servers run on older copies of their data' },
  otherGone: { forms: ['confirmed', 'confirm'], object: () => 'that the other instance is gone' },
  timeAccept: { forms: ['accepted', 'accept'], object: () => "the servers' clocks as license time" },
  timeReset: { forms: ['reset', 'reset'], object: () => "license time to the servers' clocks" },
  // A server carries these out itself, and the record does not say whether it has refused.
  repair: {
    forms: ['requested', 'request'],
    object: (all) => `a repair of ${server(all['server'], 'a server')}`,
  },
  form: { forms: ['requested', 'request'], object: () => 'that two servers form the triad' },
  rejoin: {
    forms: ['requested', 'request'],
    object: (all) =>
      `that ${server(all['server'], 'a server')} joins the instance of ${server(all['join'], 'another')}`,
  },
  recover: {
    forms: ['requested', 'request'],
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
  fields = parseActionSummary(verb, about),
  refused,
}: Omit<Action, 'n'> & { readonly refused?: string | undefined }): string {
  const unknown: Wording = { forms: ['ran', 'run'], object: () => `"${verb}"${about && ` (${about})`}` };
  const { forms, object } = (Object.hasOwn(wordings, verb) && wordings[verb]) || unknown;
  const texts = textsOf(fields);
  const [done, tried] = typeof forms === 'function' ? forms(texts) : forms;
  return refused === undefined
    ? `${done} ${object(texts, fields)}`
    : `tried to ${tried} ${object(texts, fields)} (refused: ${refused})`;
}

/** Adds the sentences to actions, and turns the records of refusals into the field `refused` of their actions. */
export function* describeActions<One extends Action>(
  actions: readonly One[],
): Generator<One & { text: string; refused?: string }> {
  const codes = new Map<number, string | undefined>();
  for (const { verb, about, fields } of actions) {
    if (verb !== refusedVerb) continue;
    const { n, code } = textsOf(fields ?? parseActionSummary(verb, about));
    codes.set(Number(n), code);
  }
  for (const action of actions) {
    if (action.verb === refusedVerb) continue;
    const refused = action.verb === forbiddenVerb ? 'FORBIDDEN' : codes.get(action.n);
    yield { ...action, ...(refused !== undefined && { refused }), text: actionText({ ...action, refused }) };
  }
}

function textsOf(fields: ActionFields): Texts {
  return Object.fromEntries(Object.entries(fields).map(([key, value]) => [key, String(value)]));
}

function listed(noun: string, fields: ActionFields, key: string): string {
  const { [key]: all, [`${key}Omitted`]: omitted = 0 } = fields;
  if (typeof all !== 'object' || all.length === 0) return `${noun}s`;
  const shown = all.slice(0, 3);
  const more = typeof omitted === 'number' ? all.length - shown.length + omitted : 'many';
  return `${noun}${all.length === 1 ? '' : 's'} ${shown.join(', ')}${more === 0 ? '' : ` and ${more} more`}`;
}

function seatsOf({ user, host, session }: Texts): string {
  if (user !== undefined) return `${user}'s seats${host === undefined ? '' : ` on ${host}`}`;
  if (host !== undefined) return `the seats of the host ${host}`;
  return session === undefined ? "a holder's seats" : `the seats of the session ${session}`;
}

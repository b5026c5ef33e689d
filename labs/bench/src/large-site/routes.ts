import { randomBytes } from 'node:crypto';
import { withoutLicenses } from '@lic/core/internal';
import { sleep } from '@lic/support/waiting';
import * as fixtures from './fixtures.ts';
import type { Item, JobSize, Outcome } from './item.ts';
import type { RunningSite } from './running-site.ts';
import { groupName, special } from './site-terms.ts';

interface RouteOptions extends Pick<Item, 'movesLeader' | 'cleanUp'> {
  /** The body of a POST, or further parameters of a GET. */
  readonly fields?: (site: RunningSite) => object | Promise<object>;
  /** The request has no token. */
  readonly isPublic?: boolean;
  /** On a healthy triad, the answer is an error with this code. */
  readonly refusal?: string;
  /** The request is repeated while its answer matches. */
  readonly pendingAt?: RegExp;
}

/** A request to the primary. */
export interface RouteItem extends Item {
  /** Such as `GET /api/v1/status`. */
  readonly route: string;
}

const { user } = fixtures.someone;
const { popular, scarce, named, metered } = special;
const pollMs = 100;

/** Reads a whole answer, or the first event of a stream. */
async function bodyOf(response: Response): Promise<Buffer> {
  const isStream = response.headers.get('content-type') === 'text/event-stream';
  const chunks: Uint8Array[] = [];
  let hasData = false;
  for await (const chunk of response.body ?? []) {
    chunks.push(chunk);
    if (!isStream) continue;
    const text = Buffer.from(chunk).toString();
    hasData ||= text.includes('data:');
    if (hasData && text.endsWith('\n\n')) break;
  }
  return Buffer.concat(chunks);
}

async function send(url: URL, init: RequestInit, options: RouteOptions): Promise<Outcome> {
  const response = await fetch(url, init);
  const body = await bodyOf(response);
  const start = body.toString('utf8', 0, 500);
  if (options.pendingAt?.test(start)) return sleep(pollMs).then(() => send(url, init, options));
  const succeeded = options.refusal === undefined ? response.ok : start.includes(`"${options.refusal}"`);
  return { bytes: body.length, callerCpuMs: 0, ...(!succeeded && { failure: `${response.status}: ${start}` }) };
}

function request(method: 'GET' | 'POST', target: string, job: JobSize, options: RouteOptions): RouteItem {
  const path = target.startsWith('/') ? target : `/api/v1/${target}`;
  return {
    ...options,
    kind: 'route',
    name: `${method} ${target}${options.isPublic === true ? ' (public)' : ''}`,
    route: `${method} ${path.split('?')[0]}`,
    job,
    async prepare(site) {
      const fields = (await options.fields?.(site)) ?? {};
      const url = new URL(path, site.origin);
      if (method === 'GET') for (const [name, value] of Object.entries(fields)) url.searchParams.set(name, value);
      const headers: Record<string, string> =
        options.isPublic === true ? {} : { authorization: `Bearer ${site.generated.token}` };
      const init = { method, headers, ...(method === 'POST' && { body: JSON.stringify(fields) }) };
      return (signal) => send(url, { ...init, signal }, options);
    },
  };
}

const get = (target: string, job: JobSize, options: RouteOptions = {}): RouteItem =>
  request('GET', target, job, options);

const post = (target: string, job: JobSize, fields: RouteOptions['fields'] = () => ({}), options: RouteOptions = {}) =>
  request('POST', target, job, { ...options, fields });

const withAndWithoutToken = (target: string, job: JobSize): readonly RouteItem[] => [
  get(target, job, { isPublic: true }),
  get(target, job),
];

const wholeRecord = (site: RunningSite): object => ({ from: fixtures.firstDay(site), per: 'month' });
const sinceFirstDay = (site: RunningSite): object => ({ from: fixtures.firstDay(site) });
const policy = async (site: RunningSite): Promise<object> => ({ text: await fixtures.changedPolicy(site) });
const refused = { refusal: 'ADMIN_FAILED' };
const reason = 'benchmark';

/** The routes that only read. */
export const readingRoutes: readonly RouteItem[] = [
  get('/health', 'fixed', { isPublic: true }),
  get('/ready', 'fixed', { isPublic: true }),
  get('/metrics', 'growing', { isPublic: true }),
  get('me', 'fixed'),
  ...['status', 'events', 'site', 'licenses', 'pools', 'grants', 'queue', 'denials', 'users'].flatMap((target) =>
    withAndWithoutToken(target, 'growing'),
  ),
  get('licenses/files', 'growing'),
  get('grants?sort=-group&limit=1000', 'growing'),
  get(`grants?q=${user}`, 'growing'),
  get(`users?q=${user}&sort=-seats`, 'growing'),
  get(`pools?feature=${popular}`, 'fixed'),
  get('groups', 'growing'),
  get(`rules?feature=${popular}`, 'growing'),
  get(`groups?name=${groupName(1)}`, 'fixed'),
  post('admin/recoveryPreview', 'growing'),
  post('admin/policySeats', 'fixed', () => ({ feature: popular, clients: [fixtures.someone] })),
  post('admin/policyShow', 'growing'),
  post('admin/policyCheck', 'growing', policy),
  post('admin/policyExplain', 'fixed', () => ({ user, feature: popular })),
  post('admin/explain', 'fixed', () => ({ ...fixtures.someone, feature: scarce, count: 1 })),
  post('admin/directoryShow', 'growing'),
  post('admin/names', 'growing'),
  post('admin/admins', 'fixed'),
  post('admin/time', 'fixed'),
  post('admin/backup', 'growing'),
];

/** Makes the summaries. A reader that runs out of time keeps those that it has made, and a user would ask again. */
export const firstReport: Item = {
  ...get(`usage?feature=${named}`, 'growing', { fields: wholeRecord, pendingAt: /failed or exceeded/ }),
  name: 'the first report, without summaries',
};

/** The routes that read the usage record. */
export const reportRoutes: readonly RouteItem[] = [
  get('history', 'growing', { isPublic: true }),
  get('acts', 'growing'),
  get('usage', 'growing', { fields: wholeRecord }),
  get('usage?per=day', 'growing', { fields: (site) => ({ from: fixtures.sixWeeksAgo(site) }) }),
  get(`usage?feature=${popular}`, 'growing', { fields: wholeRecord }),
  get('usage.csv?table=features', 'growing', { fields: wholeRecord }),
  get('usage.csv?table=users', 'growing', { fields: wholeRecord }),
  post('admin/usageTable', 'growing', (site) => ({ ...wholeRecord(site), table: 'groupCosts' })),
  get(`usage/curve?feature=${popular}`, 'growing', { fields: sinceFirstDay }),
  get(`usage/estimate?feature=${scarce}`, 'growing', { fields: sinceFirstDay, pendingAt: /^\{"progress":[\d.e-]+\}/ }),
  get(`usage/user?user=${user}`, 'growing', { fields: sinceFirstDay }),
  get('statement', 'growing', { fields: (site) => ({ month: fixtures.pastMonth(site) }) }),
  post('admin/usage', 'fixed'),
  post('admin/usageSign', 'fixed'),
];

const keyOfSeat = async (site: RunningSite): Promise<object> => ({ key: (await fixtures.takeSeat(site)).key });
const ofStandby = (): object => ({ server: fixtures.standby });
const id128 = (): string => randomBytes(16).toString('base64url');

/** The routes that change something, or would on a triad that needs it. */
export const changingRoutes: readonly RouteItem[] = [
  post('checkout', 'fixed', fixtures.seatRequest),
  post('renew', 'fixed', keyOfSeat),
  post('checkin', 'fixed', keyOfSeat),
  post('goodbye', 'fixed', () => ({
    session: id128(),
    secret: randomBytes(32).toString('base64url'),
    request: id128(),
    attempt: 1,
    epoch: 1,
    seq: 1,
  })),
  post('borrow', 'fixed', fixtures.borrowRequest),
  post('present', 'fixed', async (site) => ({ token: withoutLicenses((await fixtures.borrowSeat(site)).token) })),
  post('return', 'fixed', async (site) => ({ key: (await fixtures.borrowSeat(site)).key })),
  post('consume', 'fixed', () => ({ ...fixtures.seatRequest(), feature: metered })),
  post('admin/return', 'fixed', async (site) => ({ borrow: (await fixtures.borrowSeat(site)).id })),
  post('admin/revoke', 'fixed', async (site) => ({ grants: [(await fixtures.takeSeat(site)).grant], reason })),
  post('admin/remove', 'fixed', (site) => fixtures.takeSeat(site).then(() => ({ holder: { user }, reason }))),
  post('admin/name', 'fixed', () => ({ feature: named, user: 'another-newcomer' })),
  post('admin/adminAdd', 'fixed', fixtures.newAdministrator),
  post('admin/adminRemove', 'fixed', async (site) => ({ name: await fixtures.addAdministrator(site) })),
  post('admin/adminSignOut', 'fixed', () => ({ name: 'nobody' }), refused),
  post('admin/acknowledge', 'fixed', () => ({ notice: 'LICENSE_EXPIRING' }), refused),
  post('admin/alertsTest', 'fixed'),
  post('admin/directorySync', 'fixed', undefined, refused),
  post('admin/directoryConfirm', 'fixed', () => ({ groups: [groupName(1)] }), refused),
  post('admin/timeAccept', 'fixed'),
  post('admin/timeReset', 'fixed', () => ({ dryRun: true })),
  post('admin/drain', 'fixed', ofStandby, { cleanUp: fixtures.undrain }),
  post('admin/undrain', 'fixed', (site) => fixtures.drain(site).then(ofStandby)),
  post('admin/transfer', 'growing', undefined, { movesLeader: true }),
  post('admin/policyApply', 'growing', policy),
  post('admin/licenseAdd', 'growing', async (site) => ({ license: await fixtures.addedLicense(site) }), {
    cleanUp: fixtures.removeLicense,
  }),
  post('admin/licenseRemove', 'growing', (site) =>
    fixtures.addLicense(site).then(() => ({ ids: ['added'], yes: true })),
  ),
  post('admin/reload', 'growing'),
  post('admin/rejoin', 'growing', () => ({ join: fixtures.standby, dryRun: true }), { refusal: 'REPAIR_NOT_NEEDED' }),
  post('admin/repair', 'fixed', undefined, { refusal: 'REPAIR_NOT_NEEDED' }),
  post('admin/form', 'fixed', undefined, { refusal: 'FORM_NOT_NEEDED' }),
  post('admin/recover', 'fixed', undefined, { refusal: 'RECOVER_NOT_NEEDED' }),
  post('admin/otherGone', 'fixed', undefined, { refusal: 'RECOVER_NOT_NEEDED' }),
  // Last of all items, because it closes checkouts.
  post('admin/rollbackAccept', 'growing'),
];

const posts = (...verbs: readonly string[]): readonly string[] => verbs.map((verb) => `POST /api/v1/admin/${verb}`);

/** The routes without an item, by the reason. */
export const routesLeftOut: Readonly<Record<string, readonly string[]>> = {
  'a GET route sends the same request': posts(
    'me',
    'site',
    'licenses',
    'licenseFiles',
    'pools',
    'grants',
    'queue',
    'denials',
    'users',
    'history',
    'usageSummary',
    'usageCurve',
    'usageEstimate',
    'userHistory',
    'statement',
    'groups',
    'rules',
    'acts',
  ),
  'they need hosted seats': posts('userKeys', 'userAdd', 'userRemove', 'userRequire'),
  'they need an identity provider': posts('signInStart', 'signInFinish', 'signOut'),
};

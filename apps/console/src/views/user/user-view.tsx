import type { UserPage } from '@lic/http-api';
import { dayMs } from '@lic/interfaces';
import type { ComponentChildren } from 'preact';
import { nowMs } from '../../page/clock.ts';
import { connection, hasRole } from '../../page/connection.ts';
import { linkTo, route } from '../../page/route.ts';
import { useAnswer, useQuery } from '../../page/use-answer.ts';
import { Card } from '../../parts/blocks.tsx';
import { Failure, Loaded } from '../../parts/loaded.tsx';
import { Restricted } from '../../parts/permissions.tsx';
import { ServerTable, Table } from '../../parts/table.tsx';
import { Feature, Host, Name } from '../../parts/texts.tsx';
import { dayOf } from '../../text/times.ts';
import { holdersRefreshMs } from '../holders/holder-lists.tsx';
import { denialColumns, grantColumns, queueColumns } from '../holders/list-columns.tsx';
import { CheckoutTrial } from './checkout-trial.tsx';
import { UserHistory } from './user-history.tsx';

const lastHostMs = 30 * dayMs;
const exclusionTexts = {
  disabled: 'the account is disabled, unreadable or unconfirmed',
  unread: 'the group was never read',
  otherDomain: "the policy does not list the user's domain",
} as const;

/** The page of the user that the URL names. */
export function UserView() {
  const { name = '' } = route.value.parameters;
  if (!connection.current.me.seesNames) return <Restricted needs="viewer" to="see the page of a user" />;
  return name === '' ? <p class="muted">Find a user with the search.</p> : <UserCards user={name} />;
}

function UserCards({ user }: { readonly user: string }) {
  const { value, error, isPending } = useQuery('users', { user });
  const known = value?.rows[0];
  const hosts = useHosts(user, isPending ? undefined : (known?.hosts ?? []));
  const waits = useQuery('queue', { user }).value?.rows ?? [];
  return (
    <>
      <Failure error={error} />
      <Facts known={known} hosts={hosts ?? []} isPending={isPending} />
      <Card title="Seats now">
        <ServerTable
          label="Seats now"
          path="grants"
          query={{ user }}
          columns={grantColumns('user')}
          keyOf={({ id }) => id}
          limit={6}
          isTerse
          refreshMs={holdersRefreshMs}
          empty="This user holds no seat."
        />
      </Card>
      {waits.length > 0 && (
        <Card title="Waits for">
          <Table
            label="Queue"
            rows={waits}
            columns={queueColumns('user').map((column) => ({ ...column, sortKey: undefined }))}
            keyOf={({ id, feature }) => `${id} ${feature}`}
            limit={6}
            empty=""
          />
        </Card>
      )}
      <Restricted needs="viewer" to="see this user's history, and to try a checkout">
        <UserHistory user={user} />
        <Loaded answer={{ value: hosts, isPending: hosts === undefined }}>
          {(hosts) => <CheckoutTrial user={user} hosts={hosts} />}
        </Loaded>
      </Restricted>
      {!hasRole('viewer') && (
        <Card title="Latest denials">
          <ServerTable label="Denials" path="denials" query={{ user }} columns={denialColumns('user')} empty="None." />
        </Card>
      )}
    </>
  );
}

/** The hosts that the user is on now, or else the last one in the usage record. Undefined while they are loading. */
function useHosts(user: string, current: readonly string[] | undefined): readonly string[] | undefined {
  const needsRecord = current?.length === 0 && hasRole('viewer');
  const query = { user, from: dayOf(new Date(nowMs.value - lastHostMs)), limit: 1 };
  const { value, isPending } = useAnswer(
    `${user} ${needsRecord}`,
    async (endpoint, signal) => (needsRecord ? (await endpoint.get('usage/user', query, signal)).rows : []),
    { isLive: false },
  );
  if (!needsRecord) return current;
  return isPending ? undefined : (value?.map(({ host }) => host) ?? []);
}

interface FactsProps {
  readonly known: UserPage['rows'][number] | undefined;
  readonly hosts: readonly string[];
  readonly isPending: boolean;
}

function Facts({ known, hosts, isPending }: FactsProps) {
  const { groups = [], directoryGroups = [], named = [] } = known ?? {};
  const fact = (label: string, items: readonly ComponentChildren[]) => (
    <div>
      <dt>{label}</dt>
      {items.length > 0 ? (
        items.map((item, at) => <dd key={at}>{item}</dd>)
      ) : (
        <dd class="muted">{isPending ? '…' : 'none'}</dd>
      )}
    </div>
  );
  const groupLink = (group: string) => (
    <a href={linkTo('holders', { group })}>
      <Name text={group} />
    </a>
  );
  const origin = ({ name, directory = '', through, onlyExcludes }: (typeof directoryGroups)[number]) => (
    <>
      <Name text={name} />{' '}
      <small>
        from <Name text={directory} />
        {through !== undefined && (
          <>
            , through <Name text={through} />
          </>
        )}
        {onlyExcludes !== undefined && `: ${exclusionTexts[onlyExcludes]}, so only exclusions apply`}
      </small>
    </>
  );
  const hostName = (host: string) => <Host host={host} />;
  const namedSeat = ({ feature, version }: (typeof named)[number]) => <Feature feature={feature} version={version} />;
  return (
    <dl class="user-facts">
      {hasRole('viewer') && fact('Groups', groups.map(groupLink))}
      {directoryGroups.length > 0 && fact('Directory', directoryGroups.map(origin))}
      {connection.current.me.role !== null && fact('Named seats', named.map(namedSeat))}
      {hosts.length > 0 && fact('Hosts', hosts.map(hostName))}
    </dl>
  );
}

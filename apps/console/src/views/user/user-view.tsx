import type { UserPage } from '@lic/protocol/internal/api';
import type { ComponentChildren } from 'preact';
import { connection, hasRole } from '../../page/connection.ts';
import { linkTo, route } from '../../page/route.ts';
import { useQuery } from '../../page/use-answer.ts';
import { Card } from '../../parts/blocks.tsx';
import { Failure, Loaded } from '../../parts/loaded.tsx';
import { Restricted } from '../../parts/permissions.tsx';
import { ServerTable, Table } from '../../parts/table.tsx';
import { Feature, Host, Name } from '../../parts/texts.tsx';
import { holdersRefreshMs } from '../holders/holder-lists.tsx';
import { denialColumns, grantColumns, queueColumns } from '../holders/list-columns.tsx';
import { CheckoutTrial } from './checkout-trial.tsx';
import { useHosts } from './use-hosts.ts';
import { UserHistory } from './user-history.tsx';

const exclusionTexts = {
  disabled: 'the account is disabled, unreadable or unconfirmed',
  unread: 'the group has never been read from the directory',
  otherDomain: "the policy does not list the user's domain",
} as const;

/** The page of the user that the URL names. */
export function UserView() {
  const { name = '' } = route.value.parameters;
  if (!connection.current.me.seesNames) return <Restricted needs="viewer" to="see user details" />;
  return name === '' ? <p class="muted">Use the search box to find a user.</p> : <UserCards user={name} />;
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
      <Card title="Current checkouts">
        <ServerTable
          label="Current checkouts"
          path="grants"
          query={{ user }}
          columns={grantColumns('user')}
          keyOf={({ id }) => id}
          limit={6}
          isTerse
          refreshMs={holdersRefreshMs}
          empty="This user has no seats checked out."
        />
      </Card>
      {waits.length > 0 && (
        <Card title="Queued requests">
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
      <Restricted needs="viewer" to="see this user's history and test a checkout">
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

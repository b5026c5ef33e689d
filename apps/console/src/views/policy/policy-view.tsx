import { route, setParameters } from '../../page/route.ts';
import { useQuery } from '../../page/use-answer.ts';
import { Card } from '../../parts/blocks.tsx';
import { Failure, Loaded } from '../../parts/loaded.tsx';
import { Restricted } from '../../parts/permissions.tsx';
import { CheckoutTrial } from '../user/checkout-trial.tsx';
import { useHosts } from '../user/use-hosts.ts';
import { UserHistory } from '../user/user-history.tsx';
import { PolicyEditor } from './policy-editor.tsx';

const suggestedMax = 20;

export function PolicyView() {
  const { user: typed = '' } = route.value.parameters;
  const user = typed.trim();
  return (
    <Restricted needs="viewer" to="see the policy">
      <Card title="Policy editor" note="The policy controls who can check out seats, and how many">
        <PolicyEditor />
      </Card>
      <Card
        title="Why was this user denied?"
        note="See a user's denials, and test a checkout against the active policy"
      >
        <UserField typed={typed} />
      </Card>
      {user !== '' && <Denials user={user} />}
    </Restricted>
  );
}

function UserField({ typed }: { readonly typed: string }) {
  const { rows = [] } = useQuery('users', { q: typed.trim(), limit: suggestedMax }, { isLive: false }).value ?? {};
  return (
    <label class="field find">
      <span>User name</span>
      <input
        type="text"
        list="known-users"
        maxLength={128}
        autocomplete="off"
        value={typed}
        onInput={(event) => setParameters({ user: event.currentTarget.value })}
      />
      <datalist id="known-users">
        {rows.map(({ user }) => (
          <option key={user} value={user} />
        ))}
      </datalist>
    </label>
  );
}

function Denials({ user }: { readonly user: string }) {
  const { value, error, isPending } = useQuery('users', { user });
  const hosts = useHosts(user, isPending ? undefined : (value?.rows[0]?.hosts ?? []));
  return (
    <>
      <Failure error={error} />
      <UserHistory user={user} />
      <Loaded answer={{ value: hosts, isPending: hosts === undefined }}>
        {(hosts) => <CheckoutTrial key={user} user={user} hosts={hosts} />}
      </Loaded>
    </>
  );
}
